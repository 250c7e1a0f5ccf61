"""An application for celery worker and for Belfry. It notes each signal, handler and stored state in a journal."""

import json
import multiprocessing
import os
import signal
import sys
import time

import billiard
import valstorm.celery  # noqa: F401
from celery import Celery, Task, bootsteps, signals
from celery.backends.redis import RedisBackend
from celery.exceptions import Ignore, Reject
from celery.utils.dispatch import Signal

app = Celery("shop")
app.conf.task_track_started = True
app.conf.worker_lost_wait = 1

opened_by = []  # stands for a pool that connects at its first use


def note(task_id, *words):
    if os.environ.get("JOURNAL"):  # callers have none
        with open(os.environ["JOURNAL"], "a") as journal:
            journal.write(json.dumps([task_id, os.getpid(), " ".join(map(str, words))]) + "\n")


def kind(value):
    is_wrapped = type(value).__name__ == "ExceptionWithTraceback"
    return type(value.exc if is_wrapped else value).__name__


def note_signal(signal, sender, **named):
    request = named.get("request")
    task_id = named.get("task_id") or getattr(request, "id", None) or (named.get("headers") or {}).get("id")
    if signal is signals.task_success:
        task_id = sender.request.id

    details = [f"{name}={named[name]}" for name in ("state", "terminated", "signum", "expired") if name in named]
    details += [kind(named[name]) for name in ("exception", "reason") if name in named]
    note(task_id, signal.name, *details)


for name, found in vars(signals).items():
    if isinstance(found, Signal) and name not in ("setup_logging", "heartbeat_sent"):  # the first replaces the setup
        found.connect(note_signal)


def store_result(backend, task_id, result, state, *args, **kwargs):
    stored = super(RedisBackend, backend).store_result(task_id, result, state, *args, **kwargs)
    note(task_id, "stored", state, kind(result))
    return stored


RedisBackend.store_result = store_result


class Noting(Task):
    def before_start(self, task_id, args, kwargs):
        note(task_id, "before_start")

    def on_success(self, result, task_id, args, kwargs):
        note(task_id, "on_success")
        if result == "fail afterwards":
            raise OSError

    def on_retry(self, error, task_id, args, kwargs, info):
        note(task_id, "on_retry", kind(error))

    def on_failure(self, error, task_id, args, kwargs, info):
        note(task_id, "on_failure", kind(error))

    def after_return(self, state, result, task_id, args, kwargs, info):
        note(task_id, "after_return", state)


def end(task, how):
    note(task.request.id, "body")
    is_again = task.request.retries or task.request.delivery_info["redelivered"]

    if how == "raise":
        raise ValueError
    if how == "retry always" or how == "retry" and not is_again:
        raise task.retry(exc=OSError(), countdown=0, max_retries=1)
    if how == "ignore":
        raise Ignore
    if how in ("reject", "requeue") and not is_again:
        raise Reject("no", requeue=how == "requeue")
    if how == "replace":
        return task.replace(early.s("return"))
    if how == "crash" and not is_again:
        os._exit(1)
    if how == "exit":
        sys.exit(1)

    if how == "hang":  # Celery kills 0.1 s after its SIGTERM, so what the task does meanwhile would vary
        signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
    if how in ("hang", "sleep"):
        time.sleep(3600)
    return object() if how == "unserializable" else how


early = app.task(end, name="early", base=Noting, bind=True)
late = app.task(end, name="late", base=Noting, bind=True, acks_late=True, reject_on_worker_lost=True)


@app.task
def errback(request, error, traceback):
    note(request.id, "errback", kind(error))


class Context(bootsteps.Step):
    """Connects a method weakly, as django-structlog does."""

    def __init__(self, parent, **options):
        note(None, "bootstep")
        signals.task_prerun.connect(self.bind)

    def bind(self, task_id, **_):
        note(task_id, "receiver of a bootstep")


app.steps["worker"].add(Context)


@signals.celeryd_after_setup.connect
def add_queue(instance, **_):
    instance.app.amqp.queues.select_add("added")


@signals.worker_ready.connect
def open_connection(sender, **_):
    opened_by.append(os.getpid())
    note(None, "concurrency", sender.controller.concurrency, "queues", *sorted(app.amqp.queues.consume_from))


@signals.worker_shutdown.connect
def close_connection(**_):
    note(None, "closes its own:", opened_by == [os.getpid()])


@app.task(bind=True)
def describe_process(self):
    note(self.request.id, "body")
    for library in (billiard, multiprocessing):
        process = library.current_process()
        note(self.request.id, library.__name__, process.name.rstrip("0123456789"), getattr(process, "index", None))

    note(self.request.id, "daemon:", billiard.current_process().daemon)
    note(self.request.id, "shares a connection:", bool(opened_by))


@app.task
def parent_of_worker():
    return os.getppid()


if os.path.exists("is_advised"):
    import advised  # noqa: F401
