"""What a user does with a job, other than running it once."""

import re
from typing import Callable

from cell import FILE_SECRET, until
from on_node import NodeCell, belfry

Script = Callable[[NodeCell], None]


def on_a_node(cell: NodeCell) -> None:
    cell.start()
    cell.end()


def runs(count: int) -> Script:
    """Runs the job several times, with `n` from 0 on."""
    def script(cell: NodeCell) -> None:
        for n in range(count):
            cell.run(n=n)

    return script


def reads_output(pattern: str) -> Script:
    def script(cell: NodeCell) -> None:
        cell.run()
        cell.note(sorted(re.findall(pattern, cell.output)))

    return script


def reads_traceback(cell: NodeCell) -> None:
    """Notes the first and the last function of the traceback."""
    cell.start()
    cell.end()
    names = re.findall(r'File ".*, in (\S+)', cell.traceback)
    cell.note(["job" if name in ("execute", cell.name) else name for name in (names[0], names[-1])])


def looks_for_the_secret(cell: NodeCell) -> None:
    cell.run()
    cell.note([FILE_SECRET in text for text in (cell.output, cell.traceback) if "key=" in text])


def looks_for_the_code(cell: NodeCell) -> None:
    """Notes where people can read a confidential argument."""
    cell.run(code="493817")

    texts = {"output": cell.output, "traceback": cell.traceback}
    for run in cell.runs:  # a test has none
        texts["run"] = str(belfry.run.get(run)["data"]) + belfry.run.get(run)["title"]
    cell.note([place for place, text in texts.items() if "493817" in text])


def awaits_mail(cell: NodeCell) -> None:
    cell.run()
    until(lambda: "mailed" in cell.story())


def signaled(cell: NodeCell) -> None:
    """Sends "go" by key once the run waits for it. These rows also wait through an upgrade."""
    cell.run(signal=True)


def canceled(cell: NodeCell) -> None:
    cell.start()
    until(lambda: "hangs" in cell.story())
    cell.cancel()
    cell.end()


def timed_out(cell: NodeCell) -> None:
    """A busy machine may reach the timeout before the job hangs. Then the story begins again, with a longer one."""
    for seconds in (1, 3, 9, 27, 81):
        cell.journal.write_text("")
        cell.discarded = list(cell.runs)
        cell.update(timeout=f"{seconds}s")
        cell.start()
        cell.end()
        if "hangs" in cell.story():
            return


def rerun(signal: bool = False, **fields: object) -> Script:
    def script(cell: NodeCell) -> None:
        cell.start()
        cell.end()

        cell.rerun(**fields)
        if signal:
            cell.signal()
        cell.end()

    return script
