"""The jobs, and how many of them each scenario runs."""

from __future__ import annotations

import math
from dataclasses import dataclass, replace

BODY = """\
import time
import requests
{imports}

def execute(current_user, phase, number, **data):
    {before}
    requests.get("http://MOCK/run/" + phase, timeout=900).raise_for_status()
    {after}
"""

# These two reuse one client, as a service with many calls would.
WAITING_BODY = """\
import urllib3

client = urllib3.PoolManager(maxsize=1000, timeout=900, retries=False)

def execute(current_user, phase, number, **data):
    assert client.request("GET", "http://MOCK/run/" + phase).status == 200
"""

ASYNC_BODY = """\
import functools
import aiohttp

@functools.cache
def client():
    return aiohttp.ClientSession(connector=aiohttp.TCPConnector(limit=0))

async def execute(current_user, phase, number, **data):
    async with client().get("http://MOCK/run/" + phase) as response:
        response.raise_for_status()
"""

SYSTEMS = ("belfry", "belfry-async", "prefork", "gevent", "threads", "arq")
ASYNC_SYSTEMS = ("belfry-async", "arq")

DJANGO = """\
import django
from django.conf import settings
from django.core import mail
from django.db import models
if not settings.configured:
    settings.configure(INSTALLED_APPS=["django.contrib.contenttypes", "django.contrib.auth"])
    django.setup()
from django.contrib.auth.models import User
from django.template import Context, Engine
"""

SENTRY = """\
import sentry_sdk
sentry_sdk.init("http://key@MOCK/1")
"""

DJANGO_JOB = 'Engine().from_string("Hello {{ user }}").render(Context({"user": User(username="ann")}))'
PANDAS_JOB = 'pandas.DataFrame({"a": [1, 1, 2], "b": [3, 4, 5]}).groupby("a").sum()'
PLANNED_FAILURE = "a planned failure"
THREE_IN_TEN_FAIL = f'if number % 10 < 3: raise ValueError("{PLANNED_FAILURE}")'


@dataclass(frozen=True)
class Scenario:
    about: str
    systems: tuple[str, ...] = ("belfry", "prefork")

    body: str = BODY  # ASYNC_SYSTEMS run ASYNC_BODY instead
    imports: str = ""  # code at the top level
    before: str = "pass"  # code of each run, before its request to the mock
    after: str = "pass"

    application: bool = False  # both systems run the job as a Celery task
    acks_late: bool = False
    functions: int = 1
    users: int = 1
    shared: bool = False  # Belfry's isolation
    keep_worker: bool = False
    planned_failures: bool = False  # some jobs raise PLANNED_FAILURE
    slots: int = 0  # how many jobs may run at once; 0 keeps each system's default
    wait: float = 0  # seconds until the mock responds to a warm job

    cold_jobs: int = 0
    warm_up_jobs: int = 0  # not measured
    warm_jobs: int = 0
    sentry_jobs: int = 0  # half of them succeed, half fail, and each causes one event
    long_jobs: int = 0  # a scenario with long jobs measures a schedule beside them, and nothing else
    ticks: int = 0  # seconds of that schedule

    def code(self, system: str, mock_address: str) -> str:
        body = ASYNC_BODY if system in ASYNC_SYSTEMS else self.body
        return body.format(imports=self.imports, before=self.before, after=self.after).replace("MOCK", mock_address)

    def scaled(self, size: float, length: float) -> Scenario:
        return replace(
            self,
            slots=math.ceil(self.slots * size),
            cold_jobs=math.ceil(self.cold_jobs * size),
            warm_up_jobs=math.ceil(self.warm_up_jobs * size),
            warm_jobs=math.ceil(self.warm_jobs * size * length),
            ticks=math.ceil(self.ticks * length),
        )


def application(failures: bool, acks_late: bool) -> Scenario:
    return Scenario(
        f"a Celery application with Django, {30 if failures else 0} % fail" + (", `acks_late`" if acks_late else ""),
        imports=DJANGO,
        before=DJANGO_JOB,
        after=THREE_IN_TEN_FAIL if failures else "pass",
        application=True, acks_late=acks_late, planned_failures=failures, warm_up_jobs=100, warm_jobs=1000,
    )


SCENARIOS = {
    "W1": Scenario("200 jobs at once that wait 1 s", SYSTEMS, slots=200, wait=1, cold_jobs=200, warm_jobs=800),
    "W2": Scenario(
        "Django, 100 users, `shared`",
        imports=DJANGO,
        before=DJANGO_JOB,
        users=100, shared=True, cold_jobs=100, warm_jobs=1000,
    ),
    "W3": Scenario(
        "40 functions with Django and pandas, `shared`",
        imports=DJANGO + "import pandas",
        before=PANDAS_JOB,
        functions=40, shared=True, cold_jobs=40, warm_up_jobs=200, warm_jobs=800,
    ),
    "W4": Scenario(
        "Sentry, defaults",
        imports=SENTRY,
        before='if phase != "failing": sentry_sdk.capture_message(f"{phase} {number}")',
        after='if phase == "failing": raise ValueError(f"{phase} {number}")',
        cold_jobs=40, warm_jobs=400, sentry_jobs=20,
    ),
    "W5-sleeping": Scenario(
        "a schedule beside six long jobs",
        after='if phase == "long": time.sleep(600)',
        functions=2, long_jobs=6, ticks=5,
    ),
    "W5-computing": Scenario(
        "a schedule beside six long jobs",
        after='while phase == "long": pass',
        functions=2, long_jobs=6, ticks=5,
    ),
    "W6": Scenario(
        "as W3, but 30 % of the jobs fail, `shared` and `keep_worker`",
        imports=DJANGO + "import pandas",
        before=PANDAS_JOB,
        after=THREE_IN_TEN_FAIL,
        functions=40, shared=True, keep_worker=True, planned_failures=True,
        cold_jobs=40, warm_up_jobs=200, warm_jobs=800,
    ),
    "W7": Scenario(
        "1,000 jobs at once that wait 1 s",
        systems=("belfry-async", "gevent", "threads", "arq"),
        body=WAITING_BODY,
        slots=1000, wait=1, cold_jobs=1000, warm_jobs=4000,
    ),
    "A0": application(failures=False, acks_late=False),
    "A30": application(failures=True, acks_late=False),
    "A0-late": application(failures=False, acks_late=True),
    "A30-late": application(failures=True, acks_late=True),
}
