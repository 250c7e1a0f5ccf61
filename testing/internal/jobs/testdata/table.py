"""Rows, and what they expect. A story lists each run's notes and its end, and then the events that Sentry got."""

from __future__ import annotations

import inspect
import json
from dataclasses import dataclass
from importlib import import_module
from pathlib import Path
from typing import Any, Callable

from ways import WAYS, columns

Story = list[Any]

CANCELED = {"canceled": True}
REFUSED = {"refused": True}  # Belfry does not accept the function or the request
UNAVAILABLE = {"unavailable": True}  # the script cannot be written in this way
PROCESS_ENDS = {"process ends": True}  # that of the user's test


def completed(result: Any = None) -> dict[str, Any]:
    return {"completed": result}


def failed(error: str) -> dict[str, Any]:
    return {"failed": error}


def event(error: str, will_retry: str | None = None, **tags: str) -> dict[str, Any]:
    """An event of Sentry. With `will_retry`, it must also have the tags of its function and its run."""
    return {"sentry": error, "will_retry": will_retry, **tags}


def text_of(story: Story) -> str:
    """Stories are compared as JSON, in which 1, 1.0 and True differ."""
    return json.dumps(story, sort_keys=True)


@dataclass(frozen=True)
class Reason:
    """An intended difference, for the manual. Its links are relative to node/manual/reference."""

    topic: str  # its heading
    what: str
    why: str


class Variant:
    """Another story for some columns, and its reason."""

    def __init__(self, selection: str, story: Story, reason: Reason | str) -> None:
        self.columns = columns(selection)
        self.story = story
        self.reason = reason


class Differs(Variant):
    """An intended difference. Its reason is from reasons.py."""


class Corrected(Variant):
    """What the last release did. Its reason names the wrong result, and is from corrections.py."""


@dataclass(eq=False)
class Row:
    job: Callable[..., Any]
    story: Story
    variants: tuple[Variant, ...]
    script: Callable[[Any], object]
    forms: tuple[str, ...]
    one_form: bool
    has_handler: bool
    is_new: bool
    settings: dict[str, Any]

    def __post_init__(self) -> None:
        self.name = self.job.__name__
        self.topic = self.job.__module__.rpartition(".")[2]
        for variant in self.variants:
            self._check(variant)

    def forms_in(self, way: str) -> list[str]:
        forms = [form for form in self.forms if form in WAYS[way].forms]
        return forms[:1] if self.one_form else forms

    def expected(self, way: str, form: str, released: bool = False) -> Story:
        for kind in (Corrected, Differs) if released else (Differs,):
            for variant in self.variants:
                if isinstance(variant, kind) and (way, form) in variant.columns:
                    return variant.story
        return self.story

    def _check(self, variant: Variant) -> None:
        released = isinstance(variant, Corrected)
        cells = [(way, form) for way, form in variant.columns if form in self.forms_in(way)]
        if not cells or released and self.is_new:
            raise ValueError(f"{self.name} has an entry for no cell: remove it")
        if not variant.reason:
            raise ValueError(f"{self.name} has an entry without a reason: give one")

        for way, form in cells:
            if self.expected(way, form, released) is not variant.story:
                raise ValueError(f"{self.name} has two entries for {way}/{form}: remove one")
            if text_of(variant.story) == text_of(self.expected(way, form) if released else self.story):
                raise ValueError(f"{self.name} has an entry that changes nothing for {way}/{form}: remove it")


ROWS: list[Row] = []


def load_rows() -> list[Row]:
    for file in sorted(Path(__file__).parent.glob("rows/*.py")):
        import_module("rows." + file.stem)
    return ROWS


def row(
    story: Story, *variants: Variant, script: Callable[[Any], object] = lambda cell: cell.run(), attempts: int = 1,
    only_async: bool = False, one_form: bool = False, handler: bool = False, new: bool = False, **settings: Any,
) -> Callable[[Callable[..., Any]], None]:
    """Adds a job to the table. An `async def` also runs as a `def`: see sources.py.

    - `script` acts as the user.
    - `only_async` is for a job that has no sync form.
    - `one_form` halves the cost of a slow row: it is async only where a way needs that.
    - `handler` makes a copy of the job its `on_failure`. That copy must note "handled".
    - `new` marks a row that the last release cannot run.
    - `settings` are those of the function.
    """
    settings["retry"] = {"max_attempts": attempts, "backoff": "1ms", **settings.get("retry", {})}

    def add(job: Callable[..., Any]) -> None:
        forms = () if only_async else ("sync",)
        if inspect.iscoroutinefunction(job):
            forms += ("async",)
        ROWS.append(Row(job, story, variants, script, forms, one_form, handler, new, settings))

    return add
