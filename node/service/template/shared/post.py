"""Posts JSON over HTTP."""

import json
import os
import random
import re
import socket
from contextlib import suppress
from datetime import datetime
from email.utils import mktime_tz, parsedate_tz
from http.client import HTTPException, InvalidURL
from typing import Any, Optional
from urllib import request
from urllib.error import URLError
from urllib.parse import SplitResult, unquote, urlsplit

import valstorm


TIMEOUT = 20  # seconds, for the connection and for the response


def post(variable: str, body: dict[str, Any], reads_text: bool = True) -> None:
    """Posts JSON to the address in a variable. reads_text also looks for a refusal in the text of a response 2xx."""
    url = url_in(variable)
    with send(variable, url, body) as answer:
        said = ""
        with suppress(OSError, HTTPException):  # the status is known, and a retry after 200 would send twice
            said = answer.read1(2000).decode(errors="replace")

    status = answer.status
    problem = f"the server of {variable} answered {status} " + masked(f"{answer.reason}: {said}", url)
    if reads_text and 200 <= status < 300:
        status = status_in(said) or status

    asked = seconds_of(answer.getheader("Retry-After", "").strip())
    if status == 429:
        raise valstorm.Snooze(problem, after=asked)  # the other messages wait, too
    if status == 408 or status >= 500:
        raise valstorm.Retry(problem, after=delay(asked) if asked else None)
    if not 200 <= status < 300:
        raise valstorm.Fail(f"{problem}: check the address")


def url_in(variable: str) -> SplitResult:
    """The library's own errors would quote the address, which is a secret."""
    with suppress(ValueError):
        url = urlsplit(os.environ[variable])
        is_plain = re.fullmatch(r"[!-~]*", url.path + url.query) and not re.search(r"[@\s]", url.netloc)
        if url.scheme in ("http", "https") and url.hostname and url.port != 0 and is_plain:
            return url
    raise valstorm.Fail(f"{variable} is not an address such as https://host/path: set that secret again")


def send(variable: str, url: SplitResult, body: dict[str, Any]) -> Any:
    """Returns the response, whatever its status is."""
    opener = request.OpenerDirector()  # urlopen would follow a redirect, and lose the message on the way
    for handler in request.ProxyHandler(), request.HTTPHandler(), request.HTTPSHandler(), request.UnknownHandler():
        opener.add_handler(handler)  # they read HTTPS_PROXY and verify the certificate

    headers = {"Content-Type": "application/json", "User-Agent": "Belfry"}
    try:
        return opener.open(request.Request(url.geturl(), json.dumps(body).encode(), headers), timeout=TIMEOUT)
    except (URLError, InvalidURL) as error:  # the request has not left
        proxy = f"{url.scheme.upper()}_PROXY"
        hint = f"check {proxy}" if url.scheme in request.getproxies() else f"if it needs a proxy, add {proxy} to env"
        why = masked(str(getattr(error, "reason", error)), url)
        raise valstorm.Retry(f"cannot reach the server of {variable}: {why}: {hint}") from None
    except socket.timeout:
        why = f"within {TIMEOUT} seconds"
    except (OSError, HTTPException) as error:
        why = f"({masked(str(error), url)})"
    raise valstorm.Retry(f"the server of {variable} gave no response {why}, so the message may have arrived")


def masked(text: str, url: SplitResult) -> str:
    """Shortens a server's text, and takes the address out of it. Servers repeat the path in their errors."""
    path = f"{url.path}?{url.query}"
    for secret in sorted(re.findall(r"[\w%-]{8,}", f"{path} {unquote(path)}"), key=len, reverse=True):
        text = text.replace(secret, "***")
    return " ".join(text.split())[:200]


def status_in(said: str) -> Optional[int]:
    """The status that the text of a response 2xx stands for, if that text is a refusal."""
    if of_teams := re.search(r"endpoint returned HTTP error ([45]\d\d)", said):
        return int(of_teams[1])

    is_page = re.match(r"\s*<(!doctype html|html)", said, re.IGNORECASE)  # such as the login of a proxy
    return 400 if is_page or re.match(r'\s*{\s*"(ok|success)"\s*:\s*false', said) else None


def seconds_of(retry_after: str) -> Optional[float]:
    """Reads the header Retry-After, which has seconds or a date."""
    if date := parsedate_tz(retry_after):
        return max(mktime_tz(date) - datetime.now().timestamp(), 1)
    return max(int(retry_after), 1) if retry_after.isdecimal() else None


def delay(asked: float) -> float:
    """Seconds until a busy server gets the next attempt. Without a random part, all messages would return at once."""
    backoff: float = min(10 * 2 ** ((valstorm.run.attempt or 1) - 1), 600)
    return max(asked, backoff) + random.uniform(0, backoff)
