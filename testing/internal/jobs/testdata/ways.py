"""The columns of the table. As a program, it prints their names."""

from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True)
class Way:
    name: str
    title: str  # for users
    code: str  # "stored", "typed", "django" or "celery"
    forms: tuple[str, ...] = ("sync", "async")
    settings: dict[str, Any] = field(default_factory=dict)


WAYS = {way.name: way for way in [
    Way("stored", "stored functions without `keep_worker`", "stored"),
    Way("kept", "stored functions with `keep_worker`", "stored", settings={"keep_worker": True}),
    Way("stored_loop", "stored functions with `runs_per_worker`", "stored", ("async",), {"runs_per_worker": 5}),
    Way("typed", "typed tasks in a project", "typed"),
    Way("installed", "typed tasks in `site-packages`", "typed"),
    Way("typed_loop", "typed tasks with `runs_per_worker`", "typed", ("async",), {"runs_per_worker": 5}),
    Way("django", "Django tasks", "django"),
    Way("celery", "Celery tasks", "celery", ("sync",)),
    Way("play", "`play`", "stored"),
    Way("inline", "`inline`", "typed"),
]}

GROUPS = {
    "STORED": {"stored", "kept", "stored_loop"},
    "TYPED": {"typed", "installed", "typed_loop"},
    "TASKS": {"typed", "installed", "typed_loop", "django", "celery"},
    "LOOPS": {"stored_loop", "typed_loop"},
    "TESTS": {"play", "inline"},
}


def columns(selection: str) -> set[tuple[str, str]]:
    """Returns the ways and forms of a selection such as "TYPED celery django/async"."""
    found = set()
    for word in selection.split():
        name, _, only = word.partition("/")
        for way in GROUPS.get(name, {name}):
            found |= {(way, form) for form in WAYS[way].forms if only in ("", form)}
    return found


if __name__ == "__main__":
    print(*WAYS)
