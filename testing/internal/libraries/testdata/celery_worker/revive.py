"""Kills the process that forks the workers. The next import then has advised.py."""

import json
import os
import signal
import time
from pathlib import Path

from shop import early, parent_of_worker

PATIENCE = 120


def notes_of(task_id):
    notes = [json.loads(line) for line in Path("second.journal").read_text().split("\n")[:-1]]
    return [text for noted_id, _, text in notes if noted_id == task_id]


parent = parent_of_worker.apply_async(queue="added").get(PATIENCE)
assert "concurrency 1 queues added celery mail" in notes_of(None)  # the signal adds its queue to those of --pool

Path("is_advised").touch()
os.kill(parent, signal.SIGKILL)

deadline = time.monotonic() + PATIENCE
while not notes_of("advised"):
    assert time.monotonic() < deadline, "the application was not imported again"
    time.sleep(0.05)

result = early.delay("return")
result.get(PATIENCE)

notes = notes_of(result.id)
receivers = notes[notes.index("task_prerun") + 1:notes.index("stored STARTED dict")]
assert sorted(receivers) == ["closure", "moved", "receiver of a bootstep"], notes
