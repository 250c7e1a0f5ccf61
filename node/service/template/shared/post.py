"""Posts JSON over HTTP."""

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


def post(variable: str, body: dict[str, Any]) -> None:
    """Posts JSON to the address in a variable. Errors leave the address out, as it is a secret."""
    url = urlsplit(os.environ[variable])
    if url.scheme not in ("http", "https") or not url.hostname or "@" in url.netloc or " " in url.geturl():
        raise valstorm.Fail(f"{variable} is not an address such as https://host/path: set that secret again")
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
    if answer.status == 429:
        raise valstorm.Snooze(problem, after=asked)  # the other messages wait, too
    if answer.status == 408 or answer.status >= 500:
        raise valstorm.Retry(problem, after=delay(asked) if asked else None)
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
