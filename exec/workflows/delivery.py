"""Posts an event to a webhook. While that fails, it tries again after an hour, a day and three days."""

import json
from typing import Any

import valstorm
from valstorm.models import User


def post(url: str, event: Any) -> None:
    from urllib.request import Request, urlopen

    headers = {"Content-Type": "application/json", "Idempotency-Key": valstorm.run.work_id}
    urlopen(Request(url, json.dumps(event).encode(), headers), timeout=30).close()


def tell_owner(problem: str) -> None:
    print(f"the webhook is out of order: {problem}")


def execute(current_user: User, url: str, event: Any, **rest: Any) -> str:
    for pause in ("", "1h", "1d", "3d"):
        if pause:
            valstorm.sleep(pause)
        try:
            valstorm.step("post", post, url, event)
            return "delivered"
        except valstorm.StepFailed as failure:
            problem = failure.message
    valstorm.step("tell the owner", tell_owner, problem)
    raise valstorm.Fail(f"not delivered: {problem}")
