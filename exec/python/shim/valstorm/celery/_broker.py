"""The Belfry that a broker URL names."""

from __future__ import annotations

from functools import cached_property, lru_cache, partial
from typing import Any, Callable
from urllib.parse import SplitResult, parse_qsl, unquote, urlsplit

from kombu.exceptions import OperationalError

from valstorm.celery import _batching
from valstorm.client import BelfryError, Client, _executor
from valstorm.client._entity import _finish
from valstorm.client._request import Record, Request

OPTIONS = ("priority_order", "enqueue_timeout", "fingerprint", "ca_file", "allow_unencrypted")

OTHER_BROKER = (
    "broker_url: it does not name Belfry, so delay(), retries and chains send their tasks to another broker, "
    "where Belfry does not run them; set it to belfry://HOST:PORT"
)

_URL_OPTIONS = ("fingerprint", "ca_file")
_PORT = 8420

_shared_client = lru_cache(maxsize=32)(Client)  # kombu opens many connections, and a client has its own pool


class Broker:
    """Reads the URLs and options of a kombu connection."""

    # The nodes in the URL of the application that this process runs. A second Celery object may name another Belfry.
    own_nodes: tuple[str, ...] = ()

    def __init__(self, connection: Any) -> None:
        urls = [_parse(url) for url in connection.alt or [connection.hostname]]
        self.nodes = tuple(_address(url, bool(connection.ssl)) for url in urls)

        self._settings = {name: value for name, value in connection.transport_options.items() if name in OPTIONS}
        self._settings.pop("priority_order", None)
        self._settings.update(parse_qsl(urls[0].query))
        self._settings["token"] = unquote(urls[0].password or "") or connection.password
        if isinstance(connection.ssl, dict):
            self._settings.setdefault("ca_file", connection.ssl.get("ca_certs") or connection.ssl.get("ssl_ca_certs"))

    @cached_property
    def client(self) -> Client:
        return _shared_client(self.nodes, **self._settings)

    def client_with(self, **options: Any) -> Client:
        return _shared_client(self.nodes, **self._settings, **options)

    def create(self, item: Record, on_refusal: Callable[[Exception], Record] | None = None) -> None:
        """Stores an item, or leaves it to the batch of the caller's send_task.

        `on_refusal` stores another item in place of one that Belfry refuses within a batch."""
        request = Request("item.create", item)
        route = (self.nodes, *self._settings.items())  # a group may use several connections

        is_held = _batching.hold(route, partial(self._send_held, on_refusal), request)
        if not is_held:
            self.send(request)

    def _send_held(self, on_refusal: Callable[[Exception], Record] | None, request: Request) -> Record:
        try:
            return self.send(request)
        except BelfryError as error:
            if on_refusal is None or request.verb != "item.create":
                raise
            return on_refusal(error)

    def send(self, request: Request) -> Record:
        """Stores items. The client retries with one request id, and kombu does not retry an OperationalError."""
        try:
            if self.nodes == self.own_nodes and _executor.in_run():
                return _executor.send(request)
            return _finish(self.client._session.enqueue(request))
        except BelfryError as error:
            if error.code in ("unavailable", "timeout"):
                raise OperationalError(str(error)) from error
            if error.code == "not_found" and error.field == "function":
                message = "Belfry has no task %r: run belfry apply --app MODULE in its project"
                raise BelfryError(error.code, message % request.fields["function"], error.field) from None
            if error.code == "unauthorized":
                error.message += "; a broker URL takes the token as in belfrys://:TOKEN@HOST:PORT"
            raise


def broker_of(app: Any) -> Broker | None:
    """Returns None if a Celery application has another broker."""
    try:
        broker = app.connection_for_write().transport.broker
    except (ImportError, AttributeError):  # also how kombu fails without the client library of another broker
        return None
    return broker if isinstance(broker, Broker) else None


def _parse(text: str | None) -> SplitResult:
    """Its errors leave the URL out, as it may contain a token."""
    try:
        url = urlsplit(text or "")
        is_valid = url.scheme in ("belfry", "belfrys") and url.hostname and url.port != 0 and not url.username
    except ValueError:
        is_valid = False

    if not is_valid:
        advice = "write belfry://HOST:PORT or belfrys://:TOKEN@HOST:PORT, with a semicolon between several URLs"
        raise BelfryError("invalid", "the broker URL does not name a Belfry: " + advice, "broker_url")

    for name, _ in parse_qsl(url.query):
        if name not in _URL_OPTIONS:
            message = "the broker URL takes only fingerprint and ca_file: move %.100r to broker_transport_options"
            raise BelfryError("invalid", message % name, "broker_url")
    return url


def _address(url: SplitResult, use_ssl: bool) -> str:
    scheme = "https" if use_ssl or url.scheme == "belfrys" else "http"
    host = url.netloc.rpartition("@")[2]
    if url.port is None:
        host += ":%d" % _PORT
    return "%s://%s%s" % (scheme, host, url.path.rstrip("/"))
