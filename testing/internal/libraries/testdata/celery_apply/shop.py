"""An application with beat entries, which prints and starts a thread during its import."""

import os
import threading
import time
from decimal import Decimal

from celery import Celery

import valstorm.celery  # noqa: F401

YEAR = 365 * 24 * 3600

app = Celery("shop")
app.conf.beat_schedule = {
    "direct": {"task": "shop.note", "schedule": YEAR, "args": ["direct"], "kwargs": {"value": 1}},
    "sent": {"task": "shop.note", "schedule": YEAR, "args": ["sent", Decimal("1.50")], "options": {"queue": "other"}},
}

print("{not the result")
if os.getenv("WITH_THREAD"):
    threading.Thread(target=threading.Event().wait).start()


@app.task(bind=True, rate_limit="100/s")
def note(self, file, value, since=time.time()):
    with open(file, "a") as journal:
        print(value, self.request.delivery_info["routing_key"], file=journal)


@app.task(name=os.getenv("TASK", "shop.old"))
def renamed():
    return "done"
