"""An application with beat entries, which prints and starts a thread during its import."""

import os
import sys
import threading
import time
from decimal import Decimal
from uuid import UUID

from celery import Celery

import valstorm.celery  # noqa: F401

YEAR = 365 * 24 * 3600

app = Celery("shop")
app.conf.beat_schedule = {
    "direct": {"task": "shop.note", "schedule": YEAR, "args": ["direct"], "kwargs": {"value": 1}},
    "sent": {"task": "shop.note", "schedule": YEAR, "args": ["sent", Decimal("1.50")], "options": {"queue": "other"}},
    "queued": {"task": "shop.pay", "schedule": YEAR, "options": {"queue": "other", "soft_time_limit": 600}},
    "late": {"task": "shop.pay", "schedule": YEAR, "options": {"queue": "other", "countdown": 0.01}},
}

if os.getenv("SENTRY_FOLDER"):
    sys.path.insert(0, os.environ["SENTRY_FOLDER"])

    import sentry_sdk
    from sentry_sdk.integrations.celery import CeleryIntegration

    class Journal(sentry_sdk.transport.Transport):
        def capture_envelope(self, envelope):
            for check_in in (item.payload.json for item in envelope.items if item.type == "check_in"):
                with open("check-ins", "a") as journal:
                    print(check_in["monitor_slug"], check_in["status"], file=journal)

    monitors = CeleryIntegration(monitor_beat_tasks=True)
    sentry_sdk.init("http://k@sentry.invalid/1", transport=Journal, default_integrations=False, integrations=[monitors])

print("{not the result")
if os.getenv("WITH_THREAD"):
    threading.Thread(target=threading.Event().wait).start()


@app.task(bind=True, rate_limit="100/s")
def note(self, file, value, since=time.time()):
    with open(file, "a") as journal:
        print(value, self.request.delivery_info["routing_key"], file=journal)


@app.task(bind=True)
def pay(self):
    request = self.request
    queue = request.delivery_info["routing_key"]
    raise OSError("the bank is down in %s, %s: %s" % (queue, request.timelimit[1], UUID(request.id)))


@app.task(name=os.getenv("TASK", "shop.old"))
def renamed():
    return "done"


@app.task
def read(file):
    open(file).close()
    return "done"


@app.task(bind=True)
def hand_on(self, file):
    return self.replace(read.si(file))
