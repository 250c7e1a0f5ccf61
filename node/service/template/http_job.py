"""Posts the data of a run to a service over HTTP, and returns the response."""

import asyncio
import base64
import io
import re
from collections.abc import AsyncIterator
from contextlib import suppress
from email.message import Message
from http.client import HTTPException, parse_headers
from typing import Any, Optional
from urllib import request
from urllib.parse import SplitResult, unquote, urlsplit

import valstorm
from valstorm.models import User

from .shared.address import url_in
from .shared.connection import Connection
from .shared.job import NETWORK_ERRORS, RESPONSE_MAX, Response, head_of, key_in, run_job


URL = "SERVICE_URL"  # the name of the secret with the address, such as https://host/path
SECRET = "SERVICE_SECRET"  # the name of the secret that signs each request


async def execute(current_user: User, **data: Any) -> Any:
    return await run_job(data, URL, url_in(URL), key_in(SECRET), connect, send)


async def connect(connection: "Connection", url: SplitResult) -> None:
    proxy = proxy_for(url)
    first = proxy or url
    await connection.open(first.hostname, first.port or (443 if first.scheme == "https" else 80))
    if url.scheme == "http":
        return

    if proxy:
        target = host_of(url) if url.port else f"{host_of(url)}:443"
        connection.write(head_of(f"CONNECT {target} HTTP/1.1", {"Host": target, **login_of(proxy)}))
        status, _ = await read_head(connection.reader)
        if status != 200:
            raise ConnectionError(f"the proxy answered {status}: check HTTPS_PROXY")
    await connection.start_tls(url.hostname)


async def send(connection: "Connection", url: SplitResult, headers: dict[str, object], body: bytes) -> "Response":
    """Sends one request. It follows no redirect, which could take the data anywhere."""
    target = (url.path or "/") + (url.query and f"?{url.query}")
    headers = {"Host": host_of(url), "User-Agent": "Belfry", "Accept-Encoding": "identity", "Connection": "close",
               "Content-Length": len(body), **headers}
    if url.scheme == "http" and (proxy := proxy_for(url)):
        target = f"http://{host_of(url)}{target}"
        headers.update(login_of(proxy))
    connection.write(head_of(f"POST {target} HTTP/1.1", headers) + body)

    status, received = await read_head(connection.reader)
    content = bytearray()
    try:
        if status not in (204, 304):
            async for part in parts_of_body(connection.reader, received):
                content += part
                if len(content) > RESPONSE_MAX:
                    break
    except NETWORK_ERRORS:
        if status < 300:  # a part of the result must not pass for all of it
            raise
    return Response(status, received, bytes(content))


async def read_head(reader: asyncio.StreamReader) -> tuple[int, Message]:
    while True:
        head = io.BytesIO(await reader.readuntil(b"\r\n\r\n"))
        found = re.match(rb"HTTP/1\.\d (\d{3})\s", head.readline())
        if not found:
            raise HTTPException("the response is not HTTP/1")
        if int(found[1]) >= 200:  # else the true response follows
            return int(found[1]), parse_headers(head)


async def parts_of_body(reader: asyncio.StreamReader, headers: Message) -> AsyncIterator[bytes]:
    if "chunked" in headers.get("Transfer-Encoding", "").lower():
        while size := int((await reader.readline()).split(b";")[0], 16):
            yield await reader.readexactly(min(size, RESPONSE_MAX + 1))
            await reader.readline()
    elif "Content-Length" in headers:
        yield await reader.readexactly(min(int(headers["Content-Length"]), RESPONSE_MAX + 1))
    else:
        while part := await reader.read(RESPONSE_MAX):
            yield part


def host_of(url: SplitResult) -> str:
    return url.netloc.encode("idna").decode()


def proxy_for(url: SplitResult) -> Optional[SplitResult]:
    """Reads HTTPS_PROXY, HTTP_PROXY and NO_PROXY, if the function's env has them."""
    address = request.getproxies().get(url.scheme)
    if not address or request.proxy_bypass(url.netloc):
        return None

    with suppress(ValueError):
        proxy = urlsplit(address if "://" in address else f"http://{address}")
        if proxy.scheme == "http" and proxy.hostname and proxy.port != 0:
            return proxy
    raise valstorm.Fail(f"{url.scheme.upper()}_PROXY is not an address such as http://host:3128: set it again")


def login_of(proxy: SplitResult) -> dict[str, object]:
    if not proxy.username:
        return {}

    login = unquote(f"{proxy.username}:{proxy.password or ''}")
    return {"Proxy-Authorization": "Basic " + base64.b64encode(login.encode()).decode()}
