"""Finds the connections on which workers could read each other's responses."""

from __future__ import annotations

import _socket
import os
import select
import socket
from contextlib import suppress
from typing import Any

from belfry_shim.fork.objects import Objects

PEERS_MAX = 10  # that the warning names

_SHARED = (
    "all workers share the connections to %s, and may read each other's responses: close them during the import, "
    "or connect in a valstorm.lifespan or in Celery's worker_process_init"
)

# These connect again after a fork, or never read.
_HARMLESS = (
    ("valstorm.client._network", "BlockingStream"),
    ("logging.handlers", "SysLogHandler"),
    ("logging.handlers", "SocketHandler"),
)

# The attributes that lead from the connection of a driver to its socket.
_TO_SOCKET = ("_sock", "sock", "_usock", "socket", "_socket", "_transport", "_writer")
_DEPTH_MAX = 4


def warnings(objects: Objects, dropped: list[Any]) -> list[str]:
    """`dropped` are connections that no fork uses."""
    peers = {fd: _peer_of(fd) for fd in map(int, os.listdir("/dev/fd")) if fd > 2}
    if not any(peers.values()):
        return []

    harmless = set(map(_descriptor_of, dropped + _harmless(objects)))
    shared = sorted({peer for fd, peer in peers.items() if peer and fd not in harmless})
    return [_SHARED % ", ".join(shared[:PEERS_MAX])] if shared else []


def _harmless(objects: Objects) -> list[Any]:
    found = [connection for module, name in _HARMLESS for connection in objects.of(module, name)]
    for pool in objects.of("redis.connection", "ConnectionPool"):  # it notices a fork, but a subscription does not
        found += getattr(pool, "_available_connections", None) or getattr(pool, "_connections", [])
    return found


def _descriptor_of(connection: Any) -> int | None:
    for _ in range(_DEPTH_MAX):
        with suppress(Exception):
            return int(connection.fileno())
        with suppress(Exception):
            return int(connection.get_extra_info("socket").fileno())  # a transport of asyncio

        connection = next(filter(None, (getattr(connection, name, None) for name in _TO_SOCKET)), None)
    return None


def _peer_of(fd: int) -> str:
    """Returns "" for a file, a listener, a pair of sockets, datagrams, and a connection that its peer has closed."""
    try:
        is_blocking = os.get_blocking(fd)
        probe = _socket.socket(fileno=fd)
    except OSError:
        return ""

    try:
        peer = probe.getpeername() if probe.type == socket.SOCK_STREAM and not _has_ended(fd) else ""
    except OSError:
        return ""
    finally:
        probe.detach()
        os.set_blocking(fd, is_blocking)  # after socket.setdefaulttimeout, the probe has changed that

    return "%s port %s" % peer[:2] if isinstance(peer, tuple) else os.fsdecode(peer).replace("\0", "@")


def _has_ended(fd: int) -> bool:
    poll = select.poll()
    poll.register(fd, getattr(select, "POLLRDHUP", select.POLLHUP))
    return bool(poll.poll(0))
