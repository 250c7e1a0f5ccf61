import hashlib
import logging
import os
import signal
import time

import valstorm
from celery import Celery, group, signals
from celery.exceptions import Ignore, Reject, SoftTimeLimitExceeded
from celery.utils.log import get_task_logger
from django.db import connection
from kombu import Exchange, Queue

try:
    import sentry_sdk
    from sentry_sdk.integrations.celery import CeleryIntegration
except ImportError:
    sentry_sdk = None

os.environ["DJANGO_SETTINGS_MODULE"] = "settings"

app = Celery("shop")
app.conf.update(
    broker_transport="valstorm.celery:Transport",
    broker_transport_options={"enqueue_timeout": 120},
    accept_content=["json", "pickle"],
    result_serializer="pickle",
    task_time_limit=3600,
    task_send_sent_event=True,
    task_queues=[
        Queue("celery"),
        Queue("feeds", Exchange("news", "topic"), "feed.#"),
        Queue("audit", Exchange("news", "topic"), "#.delete"),
    ],
)

reports = []
if sentry_sdk:
    sentry_sdk.init(
        transport=lambda _: None, before_send=lambda event, _: reports.append(event),
        default_integrations=False, integrations=[CeleryIntegration(propagate_traces=False)],
    )


@signals.task_received.connect
def note_received(request, **_):
    request.request_dict["received"] = request.name


@app.task
def add(x, y):
    return x + y


@app.task
def digest(text, **others):
    return hashlib.sha256(text.encode()).hexdigest()


@app.task(bind=True)
def reset(self, email, code, then=None):
    if code is None:
        raise self.retry([email, then[::-1]], {"then": None}, countdown=0)

    print("sending", code)
    return code[::-1]


@app.task(bind=True)
def echo(self, first=None, current_user=None, *args, **kwargs):
    return ascii((list(self.request.args), self.request.kwargs))


@app.task(bind=True)
def request(self, *names):
    return [self.request.get(name) for name in names]


@app.task(bind=True)
def retry_once(self, secret=None):
    if not self.request.retries:
        raise self.retry(exc=OSError("busy"), countdown=0)
    return self.request.id


@app.task(bind=True)
def retry_with(self, *options, **kwargs):
    retries = self.request.retries
    print("retries:", retries)
    if retries < len(options):
        self.retry(**{"countdown": 0, **options[retries]})

    delivery = self.request.delivery_info
    return {"retries": retries, "queue": delivery["routing_key"], "redelivered": delivery["redelivered"], **kwargs}


@app.task(bind=True)
def grow_and_retry(self, text):
    if self.request.retries < 2:
        raise self.retry([text + "x"], countdown=0)
    return len(text)


@app.task(bind=True)
def work_and_retry(self):
    first = valstorm.step("first", lambda: self.request.retries)
    if not self.request.retries:
        raise self.retry(countdown=0, headers={"child": add.delay(1, 2).id})
    return {"first": first, "child": self.request.child}


@app.task(autoretry_for=[OSError], max_retries=1, default_retry_delay=0)
def always_busy():
    raise OSError("busy in attempt %d" % valstorm.run.attempt)


@app.task(bind=True)
def second_attempt(self, snoozes):
    if valstorm.run.attempt == 1:
        raise valstorm.Snooze(after=0) if snoozes else OSError("busy")
    return self.AsyncResult(self.request.id).state


@app.task(bind=True)
def replaced(self):
    return self.replace(add.s(1, 2))


@app.task
def ignore():
    raise Ignore()


@app.task(bind=True, acks_late=True)
def reject(self, requeue):
    if not self.request.delivery_info["redelivered"]:
        raise Reject("not now", requeue=requeue)
    return "redelivered"


@app.task
def unstorable(large):
    return "x" * 300_000 if large else Ellipsis


@app.task
def log():
    get_task_logger(__name__).info("of the task logger")
    logging.getLogger("plain").info("of another logger")
    print("printed")


@app.task
def slow(prints):
    try:
        signal.alarm(1000)
        while prints:
            print("x" * 30_000)
        time.sleep(500)
    except SoftTimeLimitExceeded:
        return signal.alarm(0) > 0


@app.task
def connect():
    was_connected = connection.connection is not None
    connection.ensure_connection()
    return was_connected


@app.task
def reported(task_id):
    return [event["transaction"] for event in reports if event["tags"]["celery_task_id"] == task_id]


@app.task(bind=True)
def expiry(self):
    return self.request.expires


@app.task
def fan_out(count):
    return [result.id for result in group(add.s(n, 0) for n in range(count)).delay().results]


@app.task(bind=True)
def leave_batch(self):
    with valstorm.batch():
        add.delay(0, 0)
        if not self.request.retries:
            raise self.retry(countdown=0)
        return self.replace(add.s(1, 2))
