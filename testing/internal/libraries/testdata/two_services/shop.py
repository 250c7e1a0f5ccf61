"""Two services from one template. They have the same module, tasks, beat entries and default queue."""

import os
from typing import Any

import celery
import valstorm.celery  # noqa: F401

NAME = os.environ.get("SERVICE", "billing")

app = celery.Celery(NAME, backend="db+sqlite:///%s.db?timeout=120" % NAME)
app.conf.beat_schedule = {"nightly": {"task": "shop.who", "schedule": 86400}}


@app.task(rate_limit="100/s")
def who(*_: Any) -> str:
    return NAME


@app.task(name=NAME + ".only")
def only() -> str:
    return NAME


def check() -> None:
    """Each result reaches this service's backend only if this service has run the task."""
    chord = celery.chord([who.s(), who.s()])(who.s())
    mapped = who.map([1]).delay()
    revoked = [who.apply_async(countdown=3600), who.map([1]).apply_async(countdown=3600)]
    for result in revoked:
        result.revoke()

    assert (chord.get(120), mapped.get(120)) == (NAME, [NAME])
    for result in revoked:
        result.get(120, propagate=False)
        assert result.state == "REVOKED"
