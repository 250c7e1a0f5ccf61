"""The modules that a function includes: found as belfry apply finds them, and without memory of an earlier attempt."""

from __future__ import annotations

import codecs
import re
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from importlib.machinery import ModuleSpec, PathFinder
from pathlib import Path, PurePosixPath
from types import ModuleType

MANIFEST = "belfry.toml"

# Python reads TOML only from 3.11 on. Apply checks the files, so it is enough here to find the one list.
_BLOCK = re.compile(r"(?m)^# /// script\s*\n((?:#.*\n)+?)# ///")
_PART = re.compile(r"""#.*\n|"([^"\n]*)"|'([^'\n]*)'""")
_INCLUDE = re.compile(r"""(?m)^[^#\n]*?\binclude["']?\s*=\s*\[((?:[\s,]|%s)*)\]""" % _PART.pattern)


class Helpers:
    def __init__(self, path: Path) -> None:
        folders = list(path.parents)
        depth = next((n for n, folder in enumerate(folders) if (folder / MANIFEST).exists()), 0)
        self.bases: dict[str, list[str]] = {}  # by the name of a top module, the folders that have it
        for name in _included(path, folders[depth]):
            found = [f for ending in ("", ".py") for f in folders[:depth + 1] if (f / (name + ending)).exists()]
            if found:
                self.bases.setdefault(name.split("/")[0].removesuffix(".py"), []).append(str(found[0]))

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        """Puts only what is included before all other modules: the job stripe.py must not hide the package stripe."""
        return PathFinder.find_spec(name, self.bases[name] + sys.path) if name in self.bases else None

    @contextmanager
    def importable(self) -> Iterator[None]:
        """Forgets the helpers afterwards. Those that the test has imported only get their globals back: a new copy
        would lack the test's mocks, and would really send the mail."""
        hidden = {name: sys.modules.pop(name) for top in self.bases if self._taken(top) for name in _below(top)}
        kept = {name: dict(vars(module)) for name, module in self._loaded().items()}
        sys.meta_path.insert(0, self)
        try:
            yield
        finally:
            sys.meta_path.remove(self)
            for name, module in self._loaded().items():
                if name in kept:
                    for new in vars(module).keys() - kept[name].keys():
                        del vars(module)[new]
                    vars(module).update(kept[name])
                else:
                    del sys.modules[name]
            sys.modules.update(hidden)

    def _taken(self, top: str) -> bool:
        """Whether the test has imported another module with the name of a helper, such as that of another project."""
        return top in sys.modules and not self._own(_spec(top)) and self._own(self.find_spec(top))

    def _loaded(self) -> dict[str, ModuleType]:
        return {name: sys.modules[name] for top in self.bases for name in _below(top) if self._own(_spec(name))}

    def _own(self, spec: ModuleSpec | None) -> bool:
        if spec is None:
            return False
        top = spec.name.partition(".")[0]
        roots = [Path(base, top + ending).resolve() for base in self.bases.get(top, ()) for ending in ("", ".py")]
        places = [spec.origin] if spec.origin else spec.submodule_search_locations or []
        return any(Path(place).resolve().is_relative_to(root) for place in places for root in roots)


def _spec(name: str) -> ModuleSpec | None:
    return getattr(sys.modules[name], "__spec__", None)


def _below(top: str) -> list[str]:
    """The names of a module and of its submodules, as far as they are imported."""
    return [name for name in list(sys.modules) if name.startswith(top) and name.partition(".")[0] == top]


def _included(path: Path, project: Path) -> list[str]:
    """The names in the `include` of a function: that of its block, or that of its table in the manifest."""
    block = _BLOCK.search(_read(path))
    tables = [re.sub(r"(?m)^#", "", block[1])] if block else []
    if (project / MANIFEST).exists():
        file = path.relative_to(project).as_posix()
        tables += [table for table in re.split(r"(?m)^\s*\[\[", _read(project / MANIFEST)) if file in _paths(table)]
    lists = [_INCLUDE.search(table) for table in tables]
    return [name for found in lists if found for name in _paths(found[1])]


def _paths(toml: str) -> list[str]:
    texts = [double or single for double, single in _PART.findall(toml)]
    return [str(PurePosixPath(text.replace("\\", "/"))) for text in texts if text]


def _read(path: Path) -> str:
    raw = path.read_bytes()
    wide = raw.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    return raw.decode("utf-16" if wide else "utf-8-sig", "replace")
