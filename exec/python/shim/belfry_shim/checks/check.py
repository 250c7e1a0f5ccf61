"""Checks whether code compiles and defines execute(current_user, **kwargs), without executing it."""

import ast
import sys
from importlib import invalidate_caches
from importlib.util import find_spec

from valstorm._script import GUARD_NEVER_RUNS, idle_guard

from belfry_shim.checks.modules import MAIN, once, parse, reached
from belfry_shim.checks.names import STEPS, call_names

WRITE = "write def execute(current_user, **kwargs): at the top level"


def check(code, files=None):
    """Returns None if the code and the modules among its files are valid, else a dict with message, line and column, and
    with file unless the flaw is in the code."""
    for path, text in sorted((files or {}).items()):
        flaw = _parse(path, text)[1] if path.endswith(".py") else None
        if flaw:
            return {**flaw, "file": path}
    tree, flaw = _parse(MAIN, code)
    if flaw:
        return flaw
    found = list(definitions(tree.body))
    if not found:
        return _flaw("there is no function execute; %s and put your code inside it, indented" % WRITE, 0, 0)
    guard = idle_guard(tree)
    if guard:
        return _flaw(GUARD_NEVER_RUNS, guard.lineno, guard.col_offset + 1)
    if found[-1] is None:
        return None  # its arguments are known only when it runs
    for node in found:
        if node is None:
            continue
        if _yields(node):
            return _flaw("execute contains yield, so that calling it would not run its body; return the values as a list", node.lineno, node.col_offset + 1)
        why = _signature(node.args)
        if why:
            return _flaw("%s; %s" % (why, WRITE), node.lineno, node.col_offset + 1)
    return None


def check_async(code: str) -> "dict[str, object] | None":
    """Is `check` for valid code with runs_per_worker. Only a run shows what a decorator or another file does."""
    module = parse(MAIN, code)
    found = list(definitions(module.tree.body))
    if all(isinstance(node, ast.FunctionDef) for node in found):
        message = "runs_per_worker needs async code; write async def execute, or set runs_per_worker to 0"
        return _flaw(message, found[-1].lineno, found[-1].col_offset + 1)

    steps = [(call.lineno, call.col_offset + 1, name) for call, name in call_names(module).items() if name in STEPS]
    if not steps:
        return None

    line, column, name = min(steps)
    message = "%s() is a durable step, which runs_per_worker rules out; remove it, or set runs_per_worker to 0"
    return _flaw(message % name, line, column)


def _parse(path, text):
    """Returns the tree of code that compiles, or else its flaw."""
    code = text.removeprefix("\ufeff")  # a byte order mark
    nul = code.find("\0")
    if nul >= 0:
        line = code.count("\n", 0, nul) + 1
        return None, _flaw("the code contains a NUL byte; remove it", line, nul - code.rfind("\n", 0, nul))
    try:
        tree = parse(path, text).tree
    except SyntaxError as err:
        return None, _flaw(err.msg or "invalid syntax", err.lineno, err.offset)
    except (RecursionError, MemoryError):
        return None, _flaw("the code is nested too deeply for Python's parser", 0, 0)
    except (ValueError, OverflowError) as err:
        return None, _flaw(str(err), 0, 0)
    return tree, None


def missing(code, files=None):
    """Returns the modules that valid code and its files import and Python does not find. Executes nothing of them.

    The code may do without a module that it imports inside of try or if, and may find others if it changes
    sys.path."""
    modules = reached(code, files or {})
    if any(map(_uses_search_path, modules)):
        return []

    invalidate_caches()  # a package may have been installed since the worker's last check
    names = set().union(*map(_required, modules))
    own = {path.partition("/")[0].removesuffix(".py") for path in files or () if "/" in path or path.endswith(".py")}
    stems = [path.removesuffix(".py").replace("/", ".") + "." for path in files or ()]
    gone = [name for name in names if name.partition(".")[0] in own and not any(stem.startswith(name + ".") for stem in stems)]
    return sorted(gone + [name for name in {name.partition(".")[0] for name in names} - own if not _found(name)])


@once
def _uses_search_path(module):
    return any(isinstance(node, ast.Attribute) and node.attr == "path" and isinstance(node.value, ast.Name) and node.value.id == "sys" for node in module.nodes)


@once
def _required(module):
    """The names of the modules that it imports outside of try and if."""
    names = set()
    waiting = [module.tree]
    while waiting:
        node = waiting.pop()
        if isinstance(node, ast.Import):
            names.update(alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.level == 0:
            names.add(node.module)
        elif not isinstance(node, (ast.Try, ast.If, ast.expr)):
            waiting.extend(ast.iter_child_nodes(node))
    return names


def _found(name):
    try:
        return name in sys.modules or find_spec(name) is not None
    except (ImportError, ValueError):  # such as a module without a spec
        return True


def definitions(body):
    """Yields each definition of execute in these statements, and in the branches of if, try, with …. For
    a function or lambda it yields the node. If execute is assigned, imported or decorated, it yields None."""
    for node in body:
        if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)):
            if node.name == "execute":
                yield None if isinstance(node, ast.ClassDef) or node.decorator_list else node
        elif isinstance(node, (ast.Import, ast.ImportFrom)):
            if any((alias.asname or alias.name) in ("execute", "*") for alias in node.names):
                yield None
        elif isinstance(node, (ast.Assign, ast.AnnAssign)):
            targets = node.targets if isinstance(node, ast.Assign) else [node.target]
            if node.value is not None and any(_binds(target) for target in targets):
                yield node.value if isinstance(node.value, ast.Lambda) else None
        else:
            for branch in ("body", "orelse", "finalbody"):
                yield from definitions(_statements(node, branch))
            for part in ("handlers", "cases"):
                for inner in getattr(node, part, ()):
                    yield from definitions(inner.body)


def _binds(target):
    return any(isinstance(part, ast.Name) and isinstance(part.ctx, ast.Store) and part.id == "execute" for part in ast.walk(target))


def _yields(function):
    """Whether a function is a generator. Functions that are defined inside of it may contain yield."""
    waiting = list(ast.iter_child_nodes(function))
    while waiting:
        node = waiting.pop()
        if isinstance(node, (ast.Yield, ast.YieldFrom)):
            return True
        if not isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef, ast.Lambda)):
            waiting.extend(ast.iter_child_nodes(node))
    return False


def _statements(node, branch):
    found = getattr(node, branch, ())
    return found if isinstance(found, list) else ()


def _signature(args):
    first = (args.posonlyargs + args.args)[:1]
    if not first or first[0].arg != "current_user":
        return "execute does not take current_user first"
    if args.kwarg is None:
        return "execute does not take **kwargs"
    return None


def _flaw(message, line, column):
    return {"message": message, "line": max(line or 0, 0), "column": max(column or 0, 0)}
