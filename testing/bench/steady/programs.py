"""The applications under test, and the program that sends their jobs."""

# Each job appends one line of this size to a file: the seconds from its call to its start.
LINE_BYTES = 16

_WORK = """\
import os, time

def work(sent, busy, file):
    began = time.time()
    if busy:
        end = time.thread_time() + busy
        while time.thread_time() < end:
            pass

    starts = os.open(file, os.O_WRONLY | os.O_APPEND)
    os.write(starts, b"%15.6f\\n" % (began - sent))
    os.close(starts)
"""

_CELERY = _WORK + """
from celery import Celery

app = Celery(broker=os.environ["STEADY_BROKER"])
app.conf.broker_transport = os.environ.get("STEADY_TRANSPORT")

@app.task(name="job")
def job(sent, busy, file):
    work(sent, busy, file)

send = job.delay
"""

_TYPED = _WORK + """
import valstorm

@valstorm.task(name="job")
def job(sent: float, busy: float, file: str) -> None:
    work(sent, busy, file)

send = job.enqueue
"""

_CLIENT = """\
from valstorm.client import Client

client = Client()

def send(sent, busy, file):
    client.enqueue("job", sent=sent, busy=busy, file=file)
"""

# The module `tasks` for each kind of job.
TASKS = {"celery": _CELERY, "typed": _TYPED, "stored": _CLIENT}

STORED_FUNCTION = _WORK + """
def execute(current_user, **kwargs):
    work(kwargs["sent"], kwargs["busy"], kwargs["file"])
"""

# It takes one order on each line. The time between two calls belongs to the application, so it does not count.
SENDER = """\
import json, sys, time
from tasks import send

for order in sys.stdin:
    offsets, busy, file = json.loads(order)
    first = time.monotonic()
    used = 0
    calls = []

    for offset in offsets:
        time.sleep(max(0, first + offset - time.monotonic()))
        began = time.monotonic()
        before = time.process_time()
        send(time.time(), busy, file)
        used += time.process_time() - before
        calls.append(time.monotonic() - began)

    print(json.dumps({"used": used, "calls": calls, "seconds": began - first}), flush=True)
"""
