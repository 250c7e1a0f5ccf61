"""Makes kombu's connect() and ensure_connection() ask Belfry.

The transport cannot do that, since kombu calls its establish_connection for a publish too. Only callers that want to
check or await a broker use these two methods.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from typing import Any, Callable

from kombu import Connection
from kombu.exceptions import OperationalError
from kombu.utils.functional import retry_over_time

from valstorm.celery._broker import Broker
from valstorm.celery._transport import Transport
from valstorm.client import BelfryError

_RESPONSE_TIMEOUT = 5  # seconds, for each node

_connect = Connection.connect
_ensure_connection = Connection.ensure_connection


def install() -> None:
    Connection.connect = _check_and_connect
    Connection.ensure_connection = _await_and_connect


def _check_and_connect(connection: Any) -> Any:
    if _needs_check(connection):
        _await(connection.transport.broker, max_retries=1)
    return _connect(connection)


def _await_and_connect(connection: Any, *args: Any, **options: Any) -> Any:
    if _needs_check(connection):
        _await(connection.transport.broker, *args, **options)
    return _ensure_connection(connection, *args, **options)


def _needs_check(connection: Any) -> bool:
    """A worker sends through its executor, which outlasts an outage."""
    return isinstance(connection.transport, Transport) and connection.transport.broker.nodes != Broker.own_nodes


def _await(
    broker: Broker, errback: Callable[..., None] | None = None, max_retries: Any = ..., interval_start: float = 2,
    interval_step: float = 2, interval_max: float = 30, callback: Callable[[], None] | None = None,
    reraise_as_library_errors: bool = True, timeout: float | None = None,
) -> None:
    """Has kombu's parameters. Without a bound, it gives up as delay() does, where kombu would wait forever."""
    if max_retries is ...:
        max_retries = None
        timeout = timeout or broker.client._session.settings.enqueue_timeout

    def next_interval(error: Exception, intervals: Iterator[float], _: int) -> float:
        interval = next(intervals)
        if errback:
            errback(error, interval)
        return interval

    retry_over_time(
        partial(_check, broker), OperationalError, errback=next_interval, max_retries=max_retries, timeout=timeout,
        interval_start=interval_start, interval_step=interval_step, interval_max=interval_max, callback=callback,
    )


def _check(broker: Broker) -> None:
    """Tries each node once. A strong read needs a leader, as a publish does."""
    client = broker.client_with(retry_for=0, timeout=_RESPONSE_TIMEOUT)
    for _ in broker.nodes:
        try:
            client.ask("item.count", ids=[], strong=True)
            return
        except BelfryError as error:
            if error.code in ("unavailable", "timeout"):
                outage = error
            elif _is_about_rights(error, bool(client._session.settings.token)):
                return
            else:
                raise

    raise OperationalError(str(outage)) from outage


def _is_about_rights(error: BelfryError, has_token: bool) -> bool:
    """A narrowed token may only send. An executor imports the application without a token."""
    return error.code == "forbidden" or error.code == "unauthorized" and not has_token
