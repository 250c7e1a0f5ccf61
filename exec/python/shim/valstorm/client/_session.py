"""What both clients do: repeat a request with its id, go from node to node, read pages, and wait for runs."""

from __future__ import annotations

import random
import ssl
import warnings
from contextlib import suppress
from datetime import timedelta
from math import inf
from time import monotonic

from valstorm import _batch, _host
from valstorm._json import decode
from valstorm.client import _executor
from valstorm.client._error import BelfryError
from valstorm.client._http import Connection, NotHTTP
from valstorm.client._network import TURNS_MAX, AsyncNetwork, BlockingNetwork, Network
from valstorm.client._operations import COUNTS, PAGES
from valstorm.client._own_key import ENQUEUES
from valstorm.client._request import Record, Request
from valstorm.client._settings import REPEAT_MAX, Node, Settings, seconds

# In seconds:
CONNECT_MAX = 5  # then the next node is tried
PAUSE_FIRST, PAUSE_MAX = 0.05, 2  # between two tries; it doubles
RESOLVING_MAX = 2400  # an executor gives up earlier on the dependencies of a function
WAIT_EACH = 10  # of one request of Session.wait; a proxy may end a silent response after 15

ENDED = ("Completed", "Failed", "Canceled")


class Session:
    """Any number of threads or tasks may use it at once: each request has a connection of its own."""

    _blocking: Session | None = None

    def __init__(self, settings: Settings, network: Network) -> None:
        self.settings, self.network = settings, network
        self.node = settings.nodes[0]  # gets the requests until it fails
        self.idle: list[tuple[object, Node, Connection]] = []  # each with Network.owner

    def is_async(self) -> bool:
        return isinstance(self.network, AsyncNetwork)

    def blocking(self) -> Session:
        """Returns a session with the same settings for a batch, which sends from threads."""
        if not self.is_async():
            return self

        self._blocking = self._blocking or Session(self.settings, BlockingNetwork())
        return self._blocking

    async def flush_batch(self) -> None:
        if self.is_async():
            await _batch.aflush()
        else:
            _batch.flush()

    def close(self) -> None:
        if self._blocking:
            self._blocking.close()

        with suppress(IndexError):
            while True:
                self.idle.pop()[2].stream.close()

    async def ask(self, verb: str, fields: Record) -> Record:
        answer = await self._send(Request(verb, fields))
        is_count = verb in COUNTS or verb.endswith(".count")  # or that of a later release
        while is_count and answer.get("next"):  # a count with `where` comes in parts
            more = await self._send(Request(verb, {**fields, "cursor": answer["next"]}))
            answer = {**more, **{name: answer.get(name, 0) + more.get(name, 0) for name in ("count", "searched")}}
        return answer

    async def enqueue(self, request: Request) -> Record:
        request.deadline = monotonic() + self.settings.enqueue_timeout
        request.executor_timeout = self.settings.executor_timeout
        try:
            return await self._send(request, request.deadline)
        except BelfryError as error:
            if error.code == "unavailable":
                error.message += "; the item was not stored"
            raise

    async def page(self, verb: str, fields: Record) -> tuple[list[Record], Record | None]:
        """Returns the records of a page, and the request for the next one, if there is one."""
        if verb not in PAGES and not verb.endswith(".list"):  # a later release may have more lists
            raise BelfryError("invalid", 'each takes a list such as "run.list", not %.100r: use ask' % verb)
        records, cursor = PAGES.get(verb, ("records", "cursor"))
        answer = await self.ask(verb, fields)
        if answer.get("incomplete"):
            warnings.warn("%s: %s" % (verb, answer["incomplete"]))
        return answer.get(records) or [], {**fields, cursor: answer["next"]} if answer.get("next") else None

    async def wait(self, run: Record | str, timeout: str | float | timedelta | None) -> Record:
        id = run.get("id") if isinstance(run, dict) else run
        if not isinstance(id, str) or not id.startswith(("run_", "sci_")):
            raise BelfryError("invalid", "wait takes a run, an item or its id, not %.100r" % (id,), "id")
        verb = "run.get" if id.startswith("run_") else "item.get"
        timeout = inf if timeout is None else seconds("timeout", timeout)
        end = monotonic() + timeout
        while True:
            wait = min(WAIT_EACH, max(end - monotonic(), 0.001))
            record = await self._send(Request(verb, {"id": id, "wait": timedelta(seconds=wait)}), end)
            if record["status"] in ENDED:
                return record
            if monotonic() >= end:
                raise BelfryError("timeout", "%s is still %s after %s s: wait again" % (id, record["status"], timeout))

    async def _send(self, request: Request, end: float = inf) -> Record:
        response = await self._route(request, end)
        if request.verb in ENQUEUES:
            _host.warn_of(response, *response.get("results", ()))
        return response

    async def _route(self, request: Request, end: float) -> Record:
        """Chooses between the executor and HTTP for each request, since a client may be older than the run."""
        await self.flush_batch()  # the request may be about an item of the caller's batch

        if not self.settings.are_default or not _executor.in_worker():
            return await self._repeat(request, end)

        advice = _executor.ADVICE
        if _executor.takes(request):
            try:
                return await self.network.blocking(lambda: _executor.send(request))
            except BelfryError as error:
                if error.code not in ("upgrade_pending", "forbidden"):  # else nothing is stored, and HTTP may work
                    raise
                advice = "the executor has refused it too: " + error.message

        try:
            return await self._repeat(request, end)
        except BelfryError as error:
            if error.code in ("unavailable", "unauthorized"):
                error.message += "; " + advice
            raise

    async def _repeat(self, request: Request, end: float = inf) -> Record:
        """Sends a request until Belfry does or refuses it. No try but the first begins after `end`."""
        began = monotonic()
        end = min(end, began + min(self.settings.retry_for + request.wait, REPEAT_MAX))
        pause, unknown = PAUSE_FIRST, False
        latest = inf  # for a try that has waited for its turn
        while True:
            node = self.node
            try:
                if request.wait:
                    return await self._try(node, request)
                async with self.network.turn(request.deadline):
                    return await self._try(node, request, latest)
            except BelfryError as error:
                code, message, field = error.code, error.message, error.field
            except TimeoutError:  # of the turn
                code = "unavailable"
                message = "too many requests wait for %s" % node.url
                field = ""

            unknown = unknown or code == "timeout"
            is_partly_done = (code, field) == ("timeout", "open") and monotonic() < began + REPEAT_MAX
            if is_partly_done or code == "resolving" and monotonic() < began + RESOLVING_MAX:  # that is no failure
                end = min(monotonic() + self.settings.retry_for, began + REPEAT_MAX)
                latest = began + REPEAT_MAX if unknown else inf
                await self.network.sleep(PAUSE_FIRST)
                continue
            if code not in ("timeout", "unavailable"):
                break
            latest = end if unknown else inf
            nodes = self.settings.nodes
            if self.node is node:
                self.node = nodes[(nodes.index(node) + 1) % len(nodes)]
            self.close()  # after a restart of the node, each idle connection would cost a try
            await self.network.sleep(max(0, min(pause * random.uniform(0.5, 1.5), end - monotonic())))
            if monotonic() >= end:
                code = "timeout" if unknown else code  # "unavailable" promises that nothing was stored
                break
            pause = min(2 * pause, PAUSE_MAX)
        if unknown and code in ("timeout", "unauthorized"):
            message += "; %s may have been carried out, with the request id %s" % (request.verb, request.id)
        if self.settings.token:  # an answer may quote it
            message, field = (text.replace(self.settings.token, "[token]") for text in (message, field))

        failure = BelfryError(code, message, field, request.id)
        failure.may_be_stored = unknown
        raise failure  # outside of the except: its frames hold the token

    async def _try(self, node: Node, request: Request, end: float = inf) -> Record:
        if monotonic() > end:  # it has waited that long for its turn
            raise BelfryError("timeout", "too many requests wait for %s" % node.url)

        settings = self.settings
        limit = request.deadline
        if limit < inf and len(settings.nodes) > 1:  # a silent node must leave time for the next one
            limit = min(limit, monotonic() + settings.enqueue_try)

        connection = await self._connection(node, limit)
        headers = {
            "Host": node.authority, "User-Agent": "valstorm", "Content-Type": "application/json",
            "Belfry-Request-Id": request.id, "Belfry-User": settings.user,
            "Authorization": settings.token and "Bearer " + settings.token, **request.trace,
        }
        if limit < inf and settings.retry_for:  # the limit would cut off the node's own retries, and hide their refusal
            headers["Belfry-No-Retry"] = "true"

        path, deadline = node.path + "/api/" + request.verb.replace(".", "/"), monotonic() + settings.timeout
        try:
            status, body = await connection.post(path, headers, request.body, min(deadline + request.wait, limit))
        except OSError as error:
            raise BelfryError("timeout", "%s has not responded (%s)" % (node.url, error)) from None
        except NotHTTP:
            raise BelfryError("invalid", "%s does not speak HTTP: give a node's --http-addr" % node.url) from None
        finally:
            if connection.reusable and len(self.idle) < TURNS_MAX:
                self.idle.append((self.network.owner(), node, connection))
            else:
                connection.stream.close()
        return _answer(node, status, body)

    async def _connection(self, node: Node, limit: float) -> Connection:
        while True:
            try:
                owner, peer, connection = self.idle.pop()
            except IndexError:
                break

            if (owner, peer) == (self.network.owner(), node) and connection.stream.is_open():
                return connection
            connection.stream.close()

        settings = self.settings
        deadline = monotonic() + min(settings.timeout, CONNECT_MAX)
        connect = self.network.connect if limit == inf else self.network.connect_by
        try:
            stream = await connect(node.host, node.port, settings.tls if node.tls else None, min(deadline, limit))
        except ssl.SSLCertVerificationError as error:
            message = "the certificate of %s is not trusted (%s): give the fingerprint that the node prints, or ca_file"
            raise BelfryError("invalid", message % (node.url, error.verify_message), "fingerprint") from None
        except OSError as error:
            if getattr(error, "reason", "") in ("WRONG_VERSION_NUMBER", "RECORD_LAYER_FAILURE"):
                raise BelfryError("invalid", "%s does not encrypt: check the address" % node.url, "address") from None
            message = "%s cannot be reached (%s): start Belfry, or check the address"
            raise BelfryError("unavailable", message % (node.url, error)) from None
        if settings.fingerprint and not settings.trusts(stream.certificate()):
            stream.close()
            message = "the certificate of %s has another fingerprint: copy it from the log of the node's start"
            raise BelfryError("invalid", message % node.url, "fingerprint")
        return Connection(stream)


def _answer(node: Node, status: int, body: bytes) -> Record:
    try:
        answer = decode(body.decode())
        if status == 200 and isinstance(answer, dict):
            return answer
        error = answer["error"]
        raise BelfryError(str(error["code"]), str(error["message"]), str(error.get("field", "")))
    except (ValueError, TypeError, KeyError):
        pass  # a proxy has answered, or another server
    if status >= 500 or status in (408, 429):
        raise BelfryError("timeout", "%s responds with the status %d" % (node.url, status))
    if 300 <= status < 400:
        raise BelfryError("invalid", "%s redirects, which this client does not follow: give the final URL" % node.url)
    advice = "write https://" if b"HTTPS" in body[:500] else "give a node's --http-addr"
    raise BelfryError("invalid", "%s responds with the status %d, and not as Belfry: %s" % (node.url, status, advice))
