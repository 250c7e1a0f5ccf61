"""Tasks that end in every way. They write what happens into a journal."""

import ctypes
import os
import signal
import time
from pathlib import Path

import kombu
import valstorm._sentry_support
import valstorm.celery  # noqa: F401
from celery import Celery, Task, group, signals
from celery.exceptions import Ignore
from valstorm._attempt import continues_after

app = Celery("shop")


def note(task_id, what):
    with open("journal", "a") as journal:
        journal.write(f"{task_id} {what}\n")


@signals.task_prerun.connect
def began(task_id, **_):
    note(task_id, "began")


@signals.task_failure.connect
def failed(task_id, exception, **_):
    note(task_id, f"failure:{type(exception).__name__}")


@signals.task_revoked.connect
def revoked(request, terminated, expired, **_):
    note(request.id, "terminated" if terminated else "expired" if expired else "revoked")


@signals.task_postrun.connect
def crash_afterwards(retval, **_):
    if retval == "crash afterwards":
        os._exit(1)


@app.task
def echo(value=None):
    return value


@app.task
def errback(request, error, traceback):
    note(request.id, f"errback:{type(error).__name__}")


@app.task
def end(how):
    if how == "exit":
        os._exit(1)
    if how == "segfault":
        ctypes.string_at(0)
    if how == "hang in C":
        signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
        ctypes.PyDLL(None).pause()
    if how == "hang":
        time.sleep(3600)
    raise ValueError(how)


@app.task
def fails_once(name):
    if not Path(name).exists():
        Path(name).touch()
        raise ValueError(name)


@app.task(bind=True)
def replaces(self, value):
    raise self.replace(echo.s(value))


@app.task
def charge(how, day):
    end(how)


@app.task
def release(how, day):
    year = day.year if kombu.VERSION >= (5, 3) else int(day[:4])  # earlier versions send dates as strings
    return [how, year, valstorm.run.failure.type, valstorm.run.failure.attempts]


@app.task(acks_late=True, reject_on_worker_lost=True)
def reserve(ends):
    """Each attempt has one of the ends."""
    if ends == ["revoke"]:
        app.control.revoke(reserve.request.id)
        end("exit")

    if valstorm.run.attempt <= len(ends):
        note(reserve.request.id, "will_retry:%s" % continues_after({"error": {"type": "WorkerCrashed"}}))
        end(ends[valstorm.run.attempt - 1])


@app.task(acks_late=True, reject_on_worker_lost=True)
def unreserve(ends):
    if valstorm.run.attempt == 1:
        end("exit")
    return [valstorm.run.failure.type, valstorm.run.failure.may_be_done]


@app.task
def unserializable(is_result):
    return (lambda: None) if is_result else echo.delay(object())


@app.task
def grow():
    ballast = b"x" * (400 << 20)
    time.sleep(3600)
    return len(ballast)


@app.task(bind=True)
def gate(self, retry_in=None):
    while not Path(self.request.id).exists():
        time.sleep(0.05)
    if retry_in is not None:
        raise self.retry(countdown=retry_in)
    return "open"


@app.task(bind=True)
def retry_tomorrow(self):
    raise self.retry(countdown=86400)


@app.task(bind=True, acks_late=True, reject_on_worker_lost=True)
def idempotent(self, how, always=False):
    if always or not self.request.delivery_info["redelivered"]:
        end(how)
    return "redelivered"


@app.task(bind=True, acks_late=True, reject_on_worker_lost=True)
def work_ids(self, seen):
    """Crashes, retries within its run, and then retries as a new item."""
    first = Path(self.request.id)
    if not first.exists():
        first.write_text(valstorm.run.work_id)
        os._exit(1)

    seen = [*seen, valstorm.run.work_id]
    if len(seen) < 3:
        raise self.retry([seen], countdown=0, priority=self.request.retries)
    return [first.read_text(), *seen]


@app.task(bind=True, acks_late=True, reject_on_worker_lost=True)
def crash_on_page_two(self, page):
    if self.request.delivery_info["redelivered"]:
        return {"page": page, "retries": self.request.retries}
    if page == 1:
        raise self.retry([2], countdown=0)
    os._exit(1)


@app.task
def revoke(task_id):
    app.control.revoke(task_id)


@app.task
def revoke_with_a_wrong_url():
    with app.connection_for_write(app.conf.broker_url + "?unknown=1") as connection:
        app.control.Mailbox("celery", type="fanout")(connection).abcast("revoke", {"task_id": "x"})


@app.task
def fetch(vendor):
    """It fails until the file of the vendor exists."""
    return Path(vendor).read_text()


@app.task(autoretry_for=[OSError], max_retries=1, default_retry_delay=0)
def fetch_twice(vendor):
    return fetch(vendor)


@app.task(ignore_result=True)
def silent():
    pass


@app.task(bind=True, ignore_result=True)
def private(self, value, hands_on=False):
    return self.replace(private.s(value)) if hands_on else value


@app.task(bind=True, max_retries=0)
def exhausted(self, code):
    self.retry()


@app.task
def calls_private(value):
    return valstorm.call_each(private.name, [{"value": value}, {"value": value, "hands_on": True}])


@app.task
def join(values):
    return values


@app.task
def give_up():
    raise Ignore()


@app.task(autoretry_for=[ConnectionError], default_retry_delay=86400)
def notify():
    raise ConnectionError("the partner is down")


@app.task(bind=True)
def hand_on(self, how, vendor):
    if how == "queue" and not self.request.retries:
        raise self.retry(countdown=0, queue="belfry")
    if how == "queue":
        return fetch(vendor)

    return self.replace({
        "task": fetch.s(vendor),
        "chain": echo.s(vendor) | fetch.s() | echo.s(),
        "group": group(echo.s(1), fetch.s(vendor)),
    }[how])


@app.task
def calls_hand_on(vendor):
    ways = ("queue", "task", "chain", "group")
    return valstorm.call_each(hand_on.name, [{"how": how, "vendor": vendor} for how in ways])


@app.task(bind=True)
def hand_on_to_gates(self, running_id, queued_id):
    return self.replace(group(gate.s().set(task_id=running_id), gate.s().set(task_id=queued_id, countdown=86400)))


class Guarded(Task):
    def apply_async(self, args=None, *rest, **options):
        Path(args[0]).read_text()
        return super().apply_async(args, *rest, **options)


@app.task(base=Guarded)
def guarded(vendor):
    return "sent"


valstorm._sentry_support.await_delivery = lambda: open("awaited-%s" % valstorm.run.item, "w").close()
