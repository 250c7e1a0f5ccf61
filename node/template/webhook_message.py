"""Posts a message as JSON to the address in the secret WEBHOOK_URL."""

import json
import os
import re
from contextlib import closing
from datetime import datetime
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from typing import Any
from urllib.parse import urlsplit

import valstorm
from valstorm.models import User


def execute(current_user: User, belfry_test: bool = False, **data: Any) -> str:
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
    path = (url.path or "/") + (f"?{url.query}" if url.query else "")
    connect = HTTPSConnection if url.scheme == "https" else HTTPConnection  # verifies the certificate
    try:
        with closing(connect(url.netloc, timeout=20)) as connection:
            connection.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})
            answer = connection.getresponse()
            said = answer.read(2000).decode(errors="replace")
    except (OSError, HTTPException) as error:
        raise valstorm.Retry(f"cannot reach the server of {variable}: {error}") from None
    for secret in re.findall(r"[\w%-]{8,}", path):  # servers repeat the path in their errors
        said = said.replace(secret, "***")
    problem = f"the server of {variable} answered {answer.status} {answer.reason}: {' '.join(said.split())[:200]}"
    if answer.status in (408, 429) or answer.status >= 500:
        raise valstorm.Retry(problem, after=answer.getheader("Retry-After"))
    if answer.status >= 300:
        raise valstorm.Fail(f"{problem}: check the address")
