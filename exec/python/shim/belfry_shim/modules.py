"""Finds those files of a function that its code imports, without executing anything."""

from __future__ import annotations

import ast

MAIN = ""  # the name and the path of the function's own code


def reached(code: str, files: dict[str, str]) -> dict[str, tuple[str, ast.Module]]:
    """Returns the path and the tree of valid code and of the files that it imports, directly or not, by module name.
    Relative imports are absolute in these trees. Other files may serve other functions, and get no notes."""
    found: dict[str, tuple[str, ast.Module]] = {}
    waiting = [MAIN]
    while waiting:
        name = waiting.pop()
        stem = name.replace(".", "/")
        path = stem + "/__init__.py" if stem + "/__init__.py" in files else stem + ".py"
        if name in found or name != MAIN and path not in files:
            continue
        if name == MAIN:
            path = MAIN
        tree = ast.parse(files.get(path, code).removeprefix("\ufeff"))
        found[name] = path, tree
        for node in ast.walk(tree) if files else ():
            if isinstance(node, ast.Import):
                waiting += (part for alias in node.names for part in _with_packages(alias.name))
            elif isinstance(node, ast.ImportFrom):
                if 0 < node.level <= path.count("/"):
                    package = path.split("/")[:-node.level]
                    node.module, node.level = ".".join(package + [node.module] if node.module else package), 0
                if node.level == 0:
                    for alias in node.names:
                        waiting += _with_packages("%s.%s" % (node.module, alias.name))
    return found


def _with_packages(name: str) -> list[str]:
    parts = name.split(".")
    return [".".join(parts[:n + 1]) for n in range(len(parts))]
