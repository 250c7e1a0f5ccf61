"""Posts JSON over HTTP."""

import json
import re
import socket
from contextlib import suppress
from http.client import HTTPException, InvalidURL
from typing import Any, Optional
from urllib import request
from urllib.error import URLError
from urllib.parse import SplitResult

import valstorm

from .address import masked, url_in
from .status import check_status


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

    check_status(status, answer.getheader("Retry-After", ""), problem, "check the address")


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


def status_in(said: str) -> Optional[int]:
    """The status that the text of a response 2xx stands for, if that text is a refusal."""
    if of_teams := re.search(r"endpoint returned HTTP error ([45]\d\d)", said):
        return int(of_teams[1])

    is_page = re.match(r"\s*<(!doctype html|html)", said, re.IGNORECASE)  # such as the login of a proxy
    return 400 if is_page or re.match(r'\s*{\s*"(ok|success)"\s*:\s*false', said) else None
