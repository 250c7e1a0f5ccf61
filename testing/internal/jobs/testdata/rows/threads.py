"""The work that a job leaves to a thread."""

import sys
import threading
import time
import traceback
from pathlib import Path

from journal import FOLDER, cell
from reasons import THREADS_CONTINUE
from scripts import awaits_mail
from table import Differs, completed, row


def mail(journal: Path, job_thread: int) -> None:
    """It is late in either case: it acts once the run waits for it, or has completed."""
    def is_awaited() -> bool:
        stack = traceback.walk_stack(sys._current_frames().get(job_thread))
        return any(frame.f_code.co_name == "wait_while" for frame, _ in stack)

    while not journal.read_text() and not is_awaited():
        time.sleep(0.01)

    with journal.open("a") as file:
        file.write('"mailed"\n')


@row(
    ["mailed", completed()],
    Differs("kept stored_loop TASKS inline", [completed(), "mailed"], THREADS_CONTINUE),
    script=awaits_mail, one_form=True, new=True,
)
async def leaves_a_thread():
    journal = Path(FOLDER, cell() + ".journal")
    journal.touch()
    threading.Thread(target=mail, args=(journal, threading.get_ident())).start()
