"""Posts a message as JSON to the address in the secret WEBHOOK_URL."""

import json
import os
import random
import re
from datetime import datetime
from email.utils import mktime_tz, parsedate_tz
from http.client import HTTPException
from typing import Any, Optional
from urllib import request
from urllib.parse import urlsplit

import valstorm
from valstorm.models import User


def execute(current_user: User, text: Any = ..., belfry_test: bool = False, **data: Any) -> str:
    if text is not ...:  # the receiver gets the data as it came, also with a text that is null
        data["text"] = text
    run = valstorm.run
    # A repeated attempt has the same id, so the receiver can drop it.
    body = {"id": run.id, "text": compose(data), "rule": run.rule, "key": run.key, "count": run.count, "data": data}
    try:
        post("WEBHOOK_URL", body)
    except valstorm.Retry as error:
        raise (valstorm.Fail(error) if belfry_test else error) from None  # a person waits for the test
    return "sent"


def compose(data: dict[str, Any]) -> str:
    """The text of the message. Its first line is the title."""
    run = valstorm.run
    if str(data.get("type")).startswith("belfry.") and data.keys() >= {"time", "link", "failures_in_a_row"}:
        lines = describe(data)
    else:
        lines = [str(data.get("text") or "").strip() or run.rule or "A message from Belfry"]
        lines += [f"{name}: {value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)}"[:500]
                  for name, value in data.items() if name != "text"]
    if (run.count or 1) > 1:
        lines[0] += f" (and {(run.count or 1) - 1} more for this rule)"
    return "\n".join(line for line in lines if line)


def describe(event: dict[str, Any]) -> list[str]:
    """The lines about an event of Belfry."""
    run = valstorm.run
    name, verb = event.get("name") or event.get("id"), event["type"].split(".")[-1].replace("_", " ")
    time = datetime.fromisoformat(event["time"].replace("Z", "+00:00"))
    minutes, seconds = divmod(int(run.after or 0), 60)
    title, when = f"{name} {verb}", f"{time:%Y-%m-%d %H:%M:%S} UTC"
    # An item with a key that its rule delays is an alarm: no newer event has replaced it.
    if verb in ("completed", "created") and run.key and run.count == 1 and run.after:
        span = f"{minutes // 60}h {minutes % 60}m" if minutes else f"{seconds}s"
        title = f"{name} has not succeeded for {span.removesuffix(' 0m').removeprefix('0h ')}"
        when = f"Last success: {when}" if verb == "completed" else f"Watched since: {when}"
    if event.get("status") == "Failed" and event.get("failures_in_a_row", 0) > 1:
        title += f", {event['failures_in_a_row']} times in a row"
    error = event.get("error")
    why = f"{error['type']}: {error['message']}"[:1000] if error else event.get("reason", "")
    return [f"{run.rule}: {title}" if run.rule else title, why, when, event.get("link", "")]


def post(variable: str, body: dict[str, Any]) -> None:
    """Posts JSON to the address in a variable. Errors leave the address out, as it is a secret."""
    url = urlsplit(os.environ[variable])
    if url.scheme not in ("http", "https") or not url.hostname or "@" in url.netloc or " " in url.geturl():
        raise valstorm.Fail(f"{variable} is not an address such as https://host/path: correct it in the secrets file")
    opener = request.OpenerDirector()  # urlopen would follow a redirect, and lose the message on the way
    for handler in request.ProxyHandler(), request.HTTPHandler(), request.HTTPSHandler(), request.UnknownHandler():
        opener.add_handler(handler)  # they read HTTPS_PROXY and verify the certificate
    headers = {"Content-Type": "application/json", "User-Agent": "Belfry"}
    try:
        with opener.open(request.Request(url.geturl(), json.dumps(body).encode(), headers), timeout=20) as answer:
            said = answer.read(2000).decode(errors="replace")
    except (OSError, HTTPException) as error:
        proxy = f"{url.scheme.upper()}_PROXY"
        hint = f"check {proxy}" if url.scheme in request.getproxies() else f"if it needs a proxy, add {proxy} to env"
        why = getattr(error, "reason", error)
        raise valstorm.Retry(f"cannot reach the server of {variable}: {why}: {hint}") from None
    for secret in re.findall(r"[\w%-]{8,}", f"{url.path}?{url.query}"):  # servers repeat the path in their errors
        said = said.replace(secret, "***")
    problem = f"the server of {variable} answered {answer.status} {answer.reason}: {' '.join(said.split())[:200]}"
    asked = seconds_of(answer.getheader("Retry-After", "").strip())
    if answer.status == 429 and hasattr(valstorm, "Snooze"):  # an executor of an earlier release lacks it
        raise valstorm.Snooze(problem, after=asked)  # the other messages wait, too
    if answer.status in (408, 429) or answer.status >= 500:
        raise valstorm.Retry(problem, after=delay(asked or 0) if asked or answer.status == 429 else None)
    if answer.status >= 300:
        raise valstorm.Fail(f"{problem}: check the address")


def seconds_of(retry_after: str) -> Optional[float]:
    """Reads the header Retry-After, which has seconds or a date."""
    if date := parsedate_tz(retry_after):
        return max(mktime_tz(date) - datetime.now().timestamp(), 1)
    return max(int(retry_after), 1) if retry_after.isdecimal() else None


def delay(asked: float) -> float:
    """Seconds until a busy server gets the next attempt. Without a random part, all messages would return at once."""
    backoff: float = min(10 * 2 ** ((valstorm.run.attempt or 1) - 1), 600)
    return max(asked, backoff) + random.uniform(0, backoff)
