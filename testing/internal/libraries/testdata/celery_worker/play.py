"""Lets a task of shop.py end in each way, on a worker with one process. The argument is that worker's journal."""

import json
import sys
import time
from itertools import count
from pathlib import Path

from celery.exceptions import SoftTimeLimitExceeded, TimeLimitExceeded
from shop import app, describe_process, early, errback, late
from valstorm.client import Client

PATIENCE = 120

journal = Path(sys.argv[1])
is_belfry = app.conf.broker_url.startswith("belfry")


def until(is_true):
    deadline = time.monotonic() + PATIENCE
    while not is_true():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.05)


def has_noted(task_id, text):
    notes = [json.loads(line) for line in journal.read_text().split("\n")[:-1]]
    return any(note[0] == task_id and note[2].startswith(text) for note in notes)


def send(task_id, how, task=early, **options):
    return task.apply_async([how], task_id=task_id, link_error=errback.s(), **options)


def exceed(name, how, error, **limits):
    """On a busy machine, a limit may end before the task begins. The last try with a name counts."""
    for n in count():
        result = send(f"{name}#{n}", how, **{limit: seconds * 4 ** n for limit, seconds in limits.items()})
        until(result.ready)
        if has_noted(result.id, "body") and isinstance(result.result, error):
            return


until(lambda: journal.exists() and has_noted(None, "worker_ready"))
until(describe_process.apply_async(task_id="process", queue="added").ready)

send("success", "return")
send("exception", "raise")
send("retry", "retry")
send("last retry", "retry always")
send("Ignore", "ignore")
send("Reject", "reject", late)
send("requeue", "requeue", late)
send("replace", "replace")
send("unserializable result", "unserializable")
send("failing handler", "fail afterwards")
send("expiry", "return", expires=-1)
send("crash", "crash")
send("ignored crash", "crash", ignore_result=True)
send("redelivered crash", "crash", late)
send("sys.exit", "exit")

for task_id in ("retry", "requeue", "replace", "redelivered crash"):
    until(lambda: has_noted(task_id, "task_postrun state=SUCCESS"))
for task_id in ("last retry", "crash", "ignored crash", "sys.exit"):
    until(lambda: has_noted(task_id, "task_failure"))

exceed("soft limit", "sleep", SoftTimeLimitExceeded, soft_time_limit=1, time_limit=20)
exceed("hard limit", "hang", TimeLimitExceeded, time_limit=1)

running = send("terminate", "sleep")
until(lambda: has_noted(running.id, "body"))

queued = send("revoke", "return")
until(lambda: is_belfry or has_noted(queued.id, "task_received"))

queued.revoke()
running.revoke(terminate=True)
until(lambda: has_noted(queued.id, "task_revoked") and has_noted(running.id, "task_revoked"))

until(describe_process.apply_async(task_id="last").ready)  # so that a worker exists at the shutdown
if is_belfry:
    until(lambda: not any(Client().item.count(status=status)["count"] for status in ("Queued", "Processing")))
