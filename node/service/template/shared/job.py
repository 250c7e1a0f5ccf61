"""Hands the data of a run to a service, and makes its response the result."""

import asyncio
import base64
import hmac
import json
import ssl
import time
from collections.abc import Awaitable, Callable
from contextlib import closing, suppress
from email.message import Message
from http.client import HTTPException
from typing import Any, NamedTuple, NoReturn
from urllib.parse import SplitResult

import valstorm

from .address import masked, value_of
from .connection import Connection
from .status import check_status


CONNECT_TIMEOUT = 20  # seconds. The function's own timeout bounds the wait for the response.
RESPONSE_MAX = 1 << 20  # bytes. A result has at most 256 KiB, but a response may have more space and escapes.
KEY_MIN = 24  # bytes, as Standard Webhooks asks
NETWORK_ERRORS = (OSError, EOFError, ValueError, HTTPException, asyncio.LimitOverrunError)


class Response(NamedTuple):
    status: int
    headers: Message
    body: bytes


# By the names of these two errors, Belfry knows that the service may have done the work.
class RemoteDisconnected(valstorm.Retry):
    pass


class ResultTooLarge(valstorm.Fail):
    pass


async def run_job(data: dict[str, Any], variable: str, url: SplitResult, key: bytes,
                  connect: Callable[..., Awaitable[None]], send: Callable[..., Awaitable[Response]]) -> Any:
    """variable names the secret with the url. The service gets nothing before send."""
    body = json.dumps(data, separators=(",", ":")).encode()
    service = f"the service at {variable}"

    with closing(Connection()) as connection:
        try:
            await asyncio.wait_for(connect(connection, url), CONNECT_TIMEOUT)
        except asyncio.TimeoutError:
            raise valstorm.Retry(f"cannot reach {service} within {CONNECT_TIMEOUT} seconds") from None
        except ssl.SSLCertVerificationError as error:
            advice = "for your own certificate authority, add SSL_CERT_FILE to env"
            raise valstorm.Retry(f"cannot trust {service}: {error.verify_message}: {advice}") from None
        except NETWORK_ERRORS as error:
            raise valstorm.Retry(f"cannot reach {service}: {reason_of(error, url)}") from None

        try:
            response = await send(connection, url, headers_of(body, key), body)
        except NETWORK_ERRORS as error:
            why = reason_of(error, url)
            raise RemoteDisconnected(f"{service} gave no whole response ({why}), so it may have done the job") from None

    return result_of(response, service, url)


def reason_of(error: Exception, url: SplitResult) -> str:
    return "the connection was closed" if isinstance(error, EOFError) else masked(str(error), url)


def key_in(variable: str) -> bytes:
    encoded = value_of(variable).strip().removeprefix("whsec_").rstrip("=")
    with suppress(ValueError):
        key = base64.b64decode(encoded + "=" * (-len(encoded) % 4), validate=True)
        if len(key) >= KEY_MIN:
            return key

    advice = 'set that secret to the output of: echo "whsec_$(openssl rand -base64 32)"'
    raise valstorm.Fail(f"{variable} is not a key of at least {KEY_MIN} bytes in base64: {advice}")


def headers_of(body: bytes, key: bytes) -> dict[str, object]:
    """The signature follows https://www.standardwebhooks.com."""
    run = valstorm.run
    now = int(time.time())
    signature = hmac.digest(key, f"{run.work_id}.{now}.".encode() + body, "sha256")
    return {
        "Content-Type": "application/json",
        "Webhook-Id": run.work_id,
        "Webhook-Timestamp": now,
        "Webhook-Signature": "v1," + base64.b64encode(signature).decode(),
        "Idempotency-Key": run.work_id,
        "Belfry-Run": run.id,
        "Belfry-Attempt": run.attempt,
        **(run.trace or {}),
    }


def head_of(first_line: str, headers: dict[str, object]) -> bytes:
    lines = [first_line, *(f"{name}: {value}" for name, value in headers.items())]
    return "\r\n".join(lines).encode() + b"\r\n\r\n"


def result_of(response: Response, service: str, url: SplitResult) -> Any:
    text = response.body.decode("utf-8-sig", errors="replace")
    problem = f"{service} answered {response.status}: {masked(text[:2000], url)}".removesuffix(": ")
    status = 503 if response.status == 409 else response.status  # an earlier attempt may still have the idempotency key
    check_status(status, response.headers.get("Retry-After", ""), problem, "fix the cause, and rerun the job")

    if len(response.body) > RESPONSE_MAX:
        raise ResultTooLarge(f"{service} has done the job, but its response is too large: return at most 256 KiB")
    try:
        return json.loads(text or "null", parse_constant=refuse_constant)
    except ValueError:
        return text


def refuse_constant(name: str) -> NoReturn:
    raise ValueError(f"{name} is not JSON")
