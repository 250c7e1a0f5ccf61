"""Asks a server every ten minutes whether its job is done, for six hours at most."""

import json
from datetime import timedelta
from typing import Any

import valstorm
from valstorm.models import User


def fetch(url: str) -> Any:
    from urllib.request import urlopen

    with urlopen(url, timeout=30) as response:
        return json.load(response)


def execute(current_user: User, url: str, **rest: Any) -> Any:
    deadline = valstorm.now() + timedelta(hours=6)
    while valstorm.now() < deadline:
        job = valstorm.step("poll", fetch, url)  # poll, poll#2, poll#3, …
        if job["done"]:
            return job["result"]
        valstorm.sleep("10m")
    raise valstorm.Fail("the job is not done after 6 hours")
