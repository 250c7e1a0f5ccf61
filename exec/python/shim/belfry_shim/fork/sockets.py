"""Ends, for one fork, the connections on which workers could read each other's responses."""

from __future__ import annotations

import _socket
import os
import re
import select
import socket
import traceback
from contextlib import suppress
from typing import Any

from belfry_shim.fork.objects import Objects

PEERS_MAX = 10  # that the hint names

_HINT = (
    "the import has connected to %s, and workers find that closed since they cannot share it: "
    "if this is the cause, connect in a valstorm.lifespan or in Celery's worker_process_init"
)

# How drivers describe a connection that has ended. Few of them keep the error of the system.
_ENDED = r"(?i)broken pipe|\beof|gone away|lost connection|connection\b.{0,30}\b(closed|lost)|closed the connection"

# These connect again after a fork, or never read.
_HARMLESS = (
    ("valstorm.client._network", "BlockingStream"),
    ("logging.handlers", "SysLogHandler"),
    ("logging.handlers", "SocketHandler"),
)

# The attributes that lead from the connection of a driver to its socket.
_TO_SOCKET = ("_sock", "sock", "_usock", "socket", "_socket", "_transport", "_writer")
_DEPTH_MAX = 4


class Sockets:
    def __init__(self) -> None:
        self._harmless: list[Any] = []
        self._ended: set[str] = set()  # their peers

    def search(self, objects: Objects, dropped: list[Any]) -> None:
        """`dropped` are connections that no fork uses."""
        self._harmless = dropped + _harmless(objects)

    def end(self) -> None:
        """Makes each look as if its server had closed it, so that a pool connects again.

        The fork looks for them itself, because a thread of the parent may have connected since the search."""
        peers = _peers()
        kept = set(map(_descriptor_of, self._harmless)) if peers else set()

        for fd, peer in peers.items():
            if fd not in kept and not _is_output(fd):
                _end(fd)
                self._ended.add(peer)

    def hint(self, error: BaseException) -> str:
        """Returns what to do about an error that may come from an ended connection, or ""."""
        if not self._ended:
            return ""

        text = "".join(traceback.format_exception_only(type(error), error))
        return _HINT % ", ".join(sorted(self._ended)[:PEERS_MAX]) if re.search(_ENDED, text) else ""


def _end(fd: int) -> None:
    """Its number stays taken. After a close, the driver would write to the next file that gets it."""
    ended, other = _socket.socketpair()
    other.close()

    ended.setblocking(os.get_blocking(fd))
    os.dup2(ended.fileno(), fd, inheritable=False)
    ended.close()


def _is_output(fd: int) -> bool:
    """Under systemd, a copy of standard output is a connection to the journal."""
    return any(os.path.sameopenfile(fd, stream) for stream in (1, 2))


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


def _peers() -> dict[int, str]:
    """Returns the peer of each connection, by descriptor."""
    timeout = _socket.getdefaulttimeout()
    _socket.setdefaulttimeout(None)  # with one, a probe would make the socket non-blocking, also for the parent
    try:
        return {fd: peer for fd in map(int, os.listdir("/dev/fd")) if fd > 2 and (peer := _peer_of(fd))}
    finally:
        _socket.setdefaulttimeout(timeout)


def _peer_of(fd: int) -> str:
    """Returns "" for a file, a listener, a pair of sockets, datagrams, and a connection that its peer has closed."""
    try:
        probe = _socket.socket(fileno=fd)
    except OSError:
        return ""

    try:
        peer = probe.getpeername() if probe.type == socket.SOCK_STREAM and not _has_ended(fd) else ""
    except OSError:
        return ""
    finally:
        probe.detach()

    return "%s port %s" % peer[:2] if isinstance(peer, tuple) else os.fsdecode(peer).replace("\0", "@")


def _has_ended(fd: int) -> bool:
    poll = select.poll()
    poll.register(fd, getattr(select, "POLLRDHUP", select.POLLHUP))
    return bool(poll.poll(0))
