"""The modules that a function includes: found as belfry apply finds them, and without memory of an earlier attempt."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from importlib.machinery import ModuleSpec, PathFinder
from pathlib import Path
from types import ModuleType

from valstorm.testing._project import Project


class Helpers:
    def __init__(self, path: Path) -> None:
        self.project = Project(path)
        self.bases: dict[str, list[str]] = {}  # by the name of a top module, the folders that have it
        for name, folder in self.project.included():
            self.bases.setdefault(name.split("/")[0].removesuffix(".py"), []).append(str(folder))

    def find_spec(self, name: str, path: Sequence[str] | None = None, target: object = None) -> ModuleSpec | None:
        """Puts only what is included before all other modules: the job stripe.py must not hide the package stripe."""
        if name in self.bases:
            return PathFinder.find_spec(name, self.bases[name] + sys.path)

        spec = PathFinder.find_spec(name, path) if name.partition(".")[0] in self.bases else None
        if spec and spec.origin and self.project.excludes(Path(spec.origin)):
            raise ModuleNotFoundError("No module named %r: exclude in belfry.toml leaves it out" % name, name=name)
        return None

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
            self._reset(kept)
            sys.modules.update(hidden)

    def _reset(self, kept: dict[str, dict[str, object]]) -> None:
        """kept has the earlier globals of the helpers that were imported before the attempt."""
        if not self._has_django_app():
            for name in self._loaded().keys() - kept.keys():
                del sys.modules[name]

        for name in kept.keys() & sys.modules.keys():
            variables = vars(sys.modules[name])
            for new in variables.keys() - kept[name].keys():
                if "%s.%s" % (name, new) not in sys.modules:
                    del variables[new]
            variables.update(kept[name])

    def _has_django_app(self) -> bool:
        """Django registers models and signal receivers once in a process, so their modules must stay imported."""
        registry = getattr(sys.modules.get("django.apps"), "apps", None)
        return any(app.name.partition(".")[0] in self.bases for app in getattr(registry, "app_configs", {}).values())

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
