"""Where a client connects, as whom, and which certificates it trusts."""

from __future__ import annotations

import hashlib
import ipaddress
import os
import re
import ssl
from collections.abc import Sequence
from datetime import timedelta
from urllib.parse import urlsplit

from valstorm._times import parse_duration
from valstorm.client._error import BelfryError

DEFAULT_ADDRESS = "http://127.0.0.1:8420"
ENQUEUE_TIMEOUT = 5  # seconds, with one address
FAILOVER_TIMEOUT = 15  # seconds, with several addresses; it outlasts the election of a leader
REPEAT_MAX = 540  # seconds; Belfry remembers the id of a request for ten minutes


class Node:
    """The HTTP port of a node."""

    def __init__(self, url: str) -> None:
        self.url = url.strip().rstrip("/")
        try:
            if not re.fullmatch(r"https?://[^@?#]+", self.url) or not re.fullmatch("[!-~]+", self.url):
                raise ValueError
            parts = urlsplit(self.url)
            self.tls, self.authority, self.path = parts.scheme == "https", parts.netloc, parts.path
            self.host, self.port = parts.hostname or "", parts.port or (443 if self.tls else 80)
            if not self.host.encode("idna"):
                raise ValueError
        except ValueError:  # the message leaves the address out, as it may hold a token
            advice = "write it like https://belfry.example.com:8420, without user or password"
            raise BelfryError("invalid", "an address is not the URL of an HTTP port: " + advice, "address") from None

    def is_local(self) -> bool:
        try:
            return ipaddress.ip_address(self.host).is_loopback
        except ValueError:
            return self.host == "localhost"


class Settings:
    """The arguments of a client, completed from the environment and checked."""

    def __init__(
        self, address: str | Sequence[str] | None, token: str | None, user: str | None, fingerprint: str | None,
        ca_file: str | None, allow_unencrypted: bool | None, timeout: float, retry_for: float,
        enqueue_timeout: float | None = None,
    ) -> None:
        self.nodes = _nodes(address)
        self.token = header("token", _given(token, "BELFRY_TOKEN"))
        self.user = header("user", _given(user, "BELFRY_USER"))
        self.fingerprint = _fingerprint(_given(fingerprint, "BELFRY_FINGERPRINT"))

        has_address = bool(address or _address_in_environment())
        if not (has_address or self.fingerprint or ca_file):
            self.fingerprint = _fingerprint(_given(None, "BELFRY_NODE_FINGERPRINT"))

        self.are_default = not (has_address or self.token or self.user)
        self.timeout, self.retry_for = timeout, retry_for
        default_timeout = FAILOVER_TIMEOUT if len(self.nodes) > 1 else ENQUEUE_TIMEOUT
        self.enqueue_timeout = default_timeout if enqueue_timeout is None else enqueue_timeout
        self.enqueue_try = ENQUEUE_TIMEOUT if enqueue_timeout is None else enqueue_timeout / 2  # for each node
        self.executor_timeout = enqueue_timeout or 0  # by default, a job outlasts a failover
        if not 0 < self.enqueue_timeout <= REPEAT_MAX:
            message = "enqueue_timeout must be seconds above 0, at most %d" % REPEAT_MAX
            raise BelfryError("invalid", message, "enqueue_timeout")
        if not 0 < timeout <= REPEAT_MAX:
            raise BelfryError("invalid", "timeout must be seconds above 0, at most %d" % REPEAT_MAX, "timeout")
        if not 0 <= retry_for <= REPEAT_MAX:
            raise BelfryError("invalid", "retry_for must be 0 to %d seconds" % REPEAT_MAX, "retry_for")
        if allow_unencrypted is None:
            allow_unencrypted = _given(None, "BELFRY_ALLOW_UNENCRYPTED").lower() in ("1", "t", "true")
        for node in self.nodes:
            if not node.tls and (self.fingerprint or ca_file):
                message = "%s does not encrypt, so it has no certificate to check: write https://" % node.url
                raise BelfryError("invalid", message, "address")
            if not node.tls and self.token and not node.is_local() and not allow_unencrypted:
                message = "%s would get the token unencrypted: write https://, or accept that with allow_unencrypted"
                raise BelfryError("invalid", message % node.url, "address")
        self.tls = _context(ca_file, bool(self.fingerprint)) if any(node.tls for node in self.nodes) else None

    def trusts(self, certificate: bytes) -> bool:
        """Whether a certificate, in DER, has the key of the fingerprint."""
        fields = _elements(_elements(_elements(certificate)[0][1])[0][1])
        key = fields[6 if fields[0][0][0] == 0xA0 else 5][0]  # the first field, the version, is optional
        return hashlib.sha256(key).hexdigest() == self.fingerprint


def header(field: str, value: object) -> str:
    """Returns a value that is safe in a header. The error does not show it."""
    if not isinstance(value, str) or not (value.isascii() and value.isprintable()):
        raise BelfryError("invalid", "%s must be one line of ASCII text" % field, field)
    return value


def seconds(field: str, value: object) -> float:
    if isinstance(value, timedelta):
        return value.total_seconds()
    if isinstance(value, str):
        try:
            return parse_duration(value) / 1000
        except ValueError as error:
            raise BelfryError("invalid", "%s: %s" % (field, error), field) from None
    if not isinstance(value, (int, float)) or value != value:  # nan
        raise BelfryError("invalid", "%s must be seconds or a duration, not %.100r" % (field, value), field)
    return value


def _given(value: str | None, variable: str) -> str:
    value = os.environ.get(variable, "") if value is None else value
    return value.strip() if isinstance(value, str) else value


def _address_in_environment() -> str | None:
    return os.environ.get("BELFRY_HTTP") or os.environ.get("BELFRY_SERVER")


def _nodes(address: str | Sequence[str] | None) -> list[Node]:
    if address is None:
        address = _address_in_environment()
        if not address and os.environ.get("BELFRY_NATS"):  # the default may be another Belfry than that one
            message = "BELFRY_NATS names a Belfry, but this client speaks HTTP: set BELFRY_HTTP, or give an address"
            raise BelfryError("invalid", message, "address")
        address = address or os.environ.get("BELFRY_NODE_HTTP") or DEFAULT_ADDRESS  # a node sets it for --app
    return [Node(url) for url in (address if isinstance(address, str) else ",".join(address)).split(",")]


def _fingerprint(text: str) -> str:
    digits = text.lower().removeprefix("sha256:").replace(":", "")
    if text and not re.fullmatch("[0-9a-f]{64}", digits):
        message = "a fingerprint is sha256: and 64 hexadecimal digits: copy it from the log of the node's start"
        raise BelfryError("invalid", message, "fingerprint")
    return digits


def _context(ca_file: str | None, pinned: bool) -> ssl.SSLContext:
    try:
        context = ssl.create_default_context(cafile=ca_file)
    except OSError as error:
        message = "%s cannot be read (%s): name a PEM file of certificates" % (ca_file, error)
        raise BelfryError("invalid", message, "ca_file") from None
    if pinned:  # Settings.trusts checks the key, and the handshake proves that the node has it
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


def _elements(der: bytes) -> list[tuple[bytes, bytes]]:
    """Splits DER into its elements. Each comes whole, and as its content alone."""
    found = []
    while der:
        begin, length = 2, der[1]
        if length & 0x80:  # then it counts the bytes of the length
            begin += length & 0x7F
            length = int.from_bytes(der[2:begin], "big")
        found.append((der[:begin + length], der[begin:begin + length]))
        der = der[begin + length:]
    return found
