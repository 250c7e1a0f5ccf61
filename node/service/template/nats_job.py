"""Sends the data of a run to a service as a NATS request, and returns the response."""

import io
import json
import os
import re
from contextlib import suppress
from http.client import parse_headers
from typing import Any
from urllib.parse import SplitResult, unquote, urlsplit

import valstorm
from valstorm.models import User

from .shared.address import masked, value_of
from .shared.connection import Connection
from .shared.job import RESPONSE_MAX, Response, head_of, key_in, run_job


URL = "SERVICE_URL"  # the name of the secret with the address, such as nats://user:password@host:4222/subject
SECRET = "SERVICE_SECRET"  # the name of the secret that signs each request

# These errors of the server would be the same in another attempt.
ADVICE = {
    "authorization violation": "put user:password@ or token@ before the host. NKeys and credentials are not supported",
    "permissions violation": "let the user publish to the subject and subscribe to _INBOX.>, on your own NATS server",
}


async def execute(current_user: User, **data: Any) -> Any:
    return await run_job(data, URL, nats_url_in(URL), key_in(SECRET), connect, send)


def nats_url_in(variable: str) -> SplitResult:
    with suppress(ValueError):
        url = urlsplit(value_of(variable), allow_fragments=False)
        has_subject = re.fullmatch(r"/[^\s.*>]+(\.[^\s.*>]+)*", url.path) and not url.query
        has_one_server = re.fullmatch(r"[^\s,]+", url.hostname or "") and url.port != 0
        if url.scheme in ("nats", "tls") and has_one_server and has_subject:
            return url
    raise valstorm.Fail(f"{variable} is not one address such as nats://host:4222/subject: set that secret again")


async def connect(connection: "Connection", url: SplitResult) -> None:
    await connection.open(url.hostname, url.port or 4222)
    greeting = await connection.reader.readline()
    if not greeting.startswith(b"INFO "):
        raise ConnectionError("the server does not greet as NATS does")

    server = json.loads(greeting[5:])
    connection.greeting = server
    if server.get("tls_verify"):
        raise valstorm.Fail(f"the server of {URL} needs a client certificate, which is not supported: use a password")
    if url.scheme == "tls" and not (server.get("tls_required") or server.get("tls_available")):
        raise valstorm.Fail(f"the server of {URL} offers no TLS: turn it on there, or begin the address with nats://")
    if url.scheme == "tls" or server.get("tls_required"):
        await connection.start_tls(url.hostname)

    options = {"name": "Belfry", "verbose": False, "headers": True, "no_responders": True, **login_of(url)}
    connection.write(f"CONNECT {json.dumps(options)}\r\nPING\r\n".encode())
    await receive(connection, url, b"PONG")


def login_of(url: SplitResult) -> dict[str, str]:
    user = unquote(url.username or "")
    if url.password is not None:
        return {"user": user, "pass": unquote(url.password)}
    return {"auth_token": user} if user else {}


async def send(connection: "Connection", url: SplitResult, headers: dict[str, object], body: bytes) -> "Response":
    inbox = "_INBOX." + os.urandom(16).hex()
    connection.write(f"SUB {inbox} 1\r\nPING\r\n".encode())
    await receive(connection, url, b"PONG")  # after a refused subscription, the service would work in vain

    head = head_of("NATS/1.0", headers)
    size = len(head) + len(body)
    if size > connection.greeting.get("max_payload", size):  # the server would close the connection
        raise valstorm.Fail(f"the request has {size} bytes: send less data, or raise the server's max_payload")
    connection.write(f"HPUB {url.path[1:]} {inbox} {len(head)} {size}\r\n".encode() + head + body + b"\r\n")

    words = await receive(connection, url, b"MSG", b"HMSG")
    head_size = int(words[-2]) if words[0] == b"HMSG" else 0
    head = await connection.reader.readexactly(head_size)
    content = await connection.reader.readexactly(min(int(words[-1]) - head_size, RESPONSE_MAX + 1))
    return response_of(head, content)


async def receive(connection: "Connection", url: SplitResult, *wanted: bytes) -> list[bytes]:
    """Returns the words of the next line that begins with one of the wanted words."""
    while True:
        line = await connection.reader.readuntil(b"\r\n")
        words = line.split() or [b""]
        if words[0] in wanted:
            return words

        if words[0] == b"PING":
            connection.write(b"PONG\r\n")
        elif words[0] == b"-ERR":
            said = line[4:].decode(errors="replace")
            for error, advice in ADVICE.items():
                if error in said.lower():
                    raise valstorm.Fail(f"the server of {URL} refuses with {masked(said, url)}: {advice}")
            raise ConnectionError(said)


def response_of(head: bytes, content: bytes) -> "Response":
    first_line, _, rest = head.partition(b"\r\n")
    if first_line.split()[1:] == [b"503"]:
        raise valstorm.Retry(f"no service listens on the subject of {URL}: start the service, or check the subject")

    headers = parse_headers(io.BytesIO(rest))
    status, _, description = first_line[8:].decode("latin-1").strip().partition(" ")  # clients can also put it there
    code = headers.get("Nats-Service-Error-Code", None if status.startswith("2") else status or None)
    error = headers.get("Nats-Service-Error")
    if code is None and error is None:
        return Response(200, headers, content)

    said = (error or description).encode("latin-1")  # as parse_headers has decoded it
    if code and re.fullmatch(r"[345]\d\d", code):
        return Response(int(code), headers, said + b" " + content)
    return Response(400, headers, f"{code or ''} ".encode("latin-1") + said + b" " + content)
