"""Runs one column of the table, and prints the cells that are wrong: main.py PHASE WAY FOLDER PROGRAM DATA.

- present: runs all rows.
- released: runs them on the last release, and then leaves a waiting run of each row whose script is `signaled`.
- upgraded: finishes those runs.

JOBS_ROWS selects rows by a regular expression for "topic.name".
"""

import os
import re
import sys
from contextlib import nullcontext, suppress
from pathlib import Path

from valstorm.client import BelfryError

import scripts
from cell import Cell, until
from in_test import TestCell
from on_node import NodeCell, deploy, executor
from sentry_mock import Sentry
from table import Story, load_rows, text_of
from ways import GROUPS, WAYS, Way

ADVICE = {
    "present": "Fix the product. If a difference is intended or gone, add or remove its Differs.",
    "released": "Keep the release's behaviour. If it was a wrong result, list it as Corrected.",
    "upgraded": "A run that waited under the last release must finish, and repeat no step.",
}


def cells_of(way: Way, folder: Path, phase: str) -> list[Cell]:
    rows = [row for row in load_rows() if re.search(os.environ.get("JOBS_ROWS", ""), f"{row.topic}.{row.name}")]
    assert rows, "JOBS_ROWS selects no row"

    kind = TestCell if way.name in GROUPS["TESTS"] else NodeCell
    cells = [kind(way, row, form, folder) for row in rows for form in row.forms_in(way.name)]
    if phase == "upgraded":
        return [cell for cell in cells if waits_for_upgrade(cell)]
    return [cell for cell in cells if phase == "present" or not cell.row.is_new]


def waits_for_upgrade(cell: Cell) -> bool:
    can_wait = cell.way.name not in GROUPS["TESTS"] | GROUPS["LOOPS"]
    return can_wait and cell.row.script is scripts.signaled and not cell.row.is_new


def leave_waiting(cell: NodeCell) -> None:
    cell.journal.unlink()
    cell.start()
    assert cell.waits(), cell.name
    cell.journal.with_suffix(".run").write_text(cell.runs[-1])


def finish_waiting(cell: NodeCell) -> None:
    cell.runs.append(cell.journal.with_suffix(".run").read_text())
    cell.signal()
    cell.end()


def expected(cell: Cell, phase: str) -> Story:
    """An upgrade cannot correct a run whose choice the release has not stored."""
    return cell.row.expected(cell.way.name, cell.form, released=phase != "present")


def observe(cells: list[Cell], phase: str, sentry: Sentry) -> dict[Cell, Story]:
    for cell in cells:
        try:
            if phase == "upgraded":
                finish_waiting(cell)
            else:
                cell.perform()
        except (BelfryError, TimeoutError) as error:  # its run may occupy the only slot
            return {cell: [*cell.story(), f"the column ends here: {error!r}"]}

        if cell.row.topic == "sentry":
            await_events(cell, phase, sentry)

    stories = {cell: cell.story() for cell in cells}  # only now, so that late notes count
    if phase == "released":
        for cell in filter(waits_for_upgrade, cells):
            leave_waiting(cell)
    return stories


def await_events(cell: Cell, phase: str, sentry: Sentry) -> None:
    """The next cell may crash the worker. A worker waits only briefly for its events, and only for final ones."""
    count = text_of(expected(cell, phase)).count('"sentry":')
    with suppress(TimeoutError):  # the comparison names the missing events
        until(lambda: len(sentry.events_of(cell)) >= count)


def main(phase: str, name: str, directory: str, program: str, data: str) -> None:
    way = WAYS[name]
    folder = Path(directory)
    folder.mkdir(exist_ok=True)
    os.chdir(folder)
    os.environ["CELERY_BROKER_URL"] = os.environ["BELFRY_HTTP"].replace("http", "belfry")
    del os.environ["PYTHONPATH"]  # workers get valstorm from the program

    cells = cells_of(way, folder, phase)
    sentry = Sentry(folder)
    needs_executor = cells and name not in GROUPS["TESTS"]
    if needs_executor and phase != "upgraded":
        deploy(way, cells, folder, program)

    with executor(way, folder, program, data) if needs_executor else nullcontext():
        stories = observe(cells, phase, sentry)

    # All workers have ended, so surplus events have arrived too.
    wrong = 0
    for cell, story in stories.items():
        got = text_of(story + sentry.events_of(cell) if cell.row.topic == "sentry" else story)
        want = text_of(expected(cell, phase))
        if got != want:
            wrong += 1
            print(f"{cell.row.topic}.{cell.row.name}, {name}/{cell.form}\n   got {got}\n  want {want}")
            print("  last output: %r" % (cell.output + cell.traceback)[-600:])

    print(f"{len(stories) - wrong} of {len(cells)} cells are right, after {sum(os.times()[:4]):.0f} processor seconds.")
    sys.exit(ADVICE[phase] if wrong else 0)


main(*sys.argv[1:])
