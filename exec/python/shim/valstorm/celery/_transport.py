"""The kombu transport. It stores each task message as an item. Executors run the items, so it consumes none."""

from __future__ import annotations

import os
from functools import cached_property
from queue import Empty
from typing import Any

from amqp.protocol import queue_declare_ok_t
from celery import signals
from kombu import Producer
from kombu.transport import virtual

from valstorm.celery import _control, _retries, _sender, _successors, _unsent
from valstorm.celery._batching import Method, wrap
from valstorm.celery._broker import Broker
from valstorm.celery._item import item_of, priority_of
from valstorm.celery._message import data_of_message
from valstorm.client._error import BelfryError
from valstorm.client._request import Record

_ITEMS = "belfry_items"  # a property, since kombu passes the same properties to each try of a publish

_NO_CONSUMER = "Belfry has no queues to consume: use belfry exec --app for celery worker, and the web UI for Flower"
_NO_TEST_WORKER = (
    "celery_worker and start_worker need a broker with queues: "
    "run the tests with CELERY_BROKER_URL=memory://, and without the setting broker_transport"
)
_NO_RPC = "Belfry does not carry rpc:// results: set result_backend to a database or Redis, or remove it"
_NO_TASK = (
    "Belfry carries only Celery tasks with task_protocol = 2: use another broker for other messages, "
    "and a database or Redis in place of rpc:// results"
)


class Channel(virtual.Channel):
    """Only the replies of remote control pass through its queues, which are in memory."""

    do_restore = False

    def __init__(self, connection: Any, **options: Any) -> None:
        super().__init__(connection, **options)
        self._bound: dict[str, tuple[Any, Any]] = {}  # by name: the last entity, and its copy

    def bound(self, entity: Any) -> Any:
        """Binds a queue or an exchange to this channel. One that kombu declares only once needs only one copy."""
        if entity.is_bound or not entity.name or not entity.can_cache_declaration:
            return entity

        original, copy = self._bound.get(entity.name, (None, None))
        if original is not entity:
            copy = entity.bind(self)
            self._bound[entity.name] = (entity, copy)
        return copy

    def basic_publish(self, message: Record, exchange: str, routing_key: str, **options: Any) -> None:
        exchange = exchange or ""
        if "task" in message["headers"] and "id" in message["headers"]:
            self._publish_task(message, exchange, routing_key)
        elif exchange.endswith(".pidbox"):
            _control.handle(self.connection, message)
        elif not _is_for_events(exchange):  # events have no consumer, so any broker would drop them
            raise NotImplementedError(_NO_TASK)

    def basic_consume(self, queue: str, *args: Any, **options: Any) -> None:
        _check_is_for_replies(queue)
        super().basic_consume(queue, *args, **options)

    def queue_declare(self, queue: str | None = None, passive: bool = False, **options: Any) -> Any:
        """Programs read the length of a queue with a passive declaration. Each publish makes the other kind."""
        if passive and queue:
            return queue_declare_ok_t(queue, _control.queue_length(self.connection.broker, queue), 0)
        return super().queue_declare(queue, **options)

    def after_reply_message_received(self, queue: str) -> None:
        _control.replies.pop(queue, None)
        super().after_reply_message_received(queue)

    def typeof(self, exchange: str, default: str = "direct") -> Any:
        try:
            return super().typeof(exchange, default)
        except KeyError as kind:
            raise NotImplementedError("Belfry has no exchanges of the type %s: use direct or topic" % kind) from None

    def _publish_task(self, message: Record, exchange: str, routing_key: str) -> None:
        properties = message["properties"]
        if properties.get("reply_to") in self.connection.queues:
            raise NotImplementedError(_NO_RPC)

        if _ITEMS not in properties:
            properties["delivery_info"] = {"exchange": exchange, "routing_key": routing_key}
            _retries.pass_work_id(message)
            _successors.mark(message, _sender.body_of(message))
            properties[_ITEMS] = self._items(message, self._route(exchange, routing_key))

        is_retry = _retries.intercept(self.connection.broker, message["headers"], properties[_ITEMS])
        if is_retry:
            return

        for item in properties[_ITEMS]:
            self.connection.broker.create(item, _unsent.refusal_handler())

    def _items(self, message: Record, queues: list[str]) -> list[Record]:
        headers = message["headers"]
        app = _sender.app_of(headers["task"])
        marked = _sender.with_hidden_marked(app, message)
        common = {
            "data": data_of_message(app._tasks.get(headers["task"]), marked, self.connection.broker),
            "priority": priority_of(message["properties"]["priority"], self.connection.client.transport_options),
        }
        return [{**item_of(app, headers, queue, os.urandom(10).hex()), **common} for queue in queues]

    def _route(self, exchange: str, routing_key: str) -> list[str]:
        if not exchange:
            return [routing_key or "celery"]

        for queue in _sender.queues_of(self.connection.client):  # on other brokers, the workers declare them
            if any(bound.exchange and bound.exchange.name == exchange for bound in (queue, *queue.bindings)):
                queue(self).declare()

        if self.typeof(exchange).type == "fanout":
            raise NotImplementedError("Belfry does not broadcast, as %r would: send a task to each queue" % exchange)

        queues = sorted(self._lookup(exchange, routing_key))
        if not queues:
            message = "no queue has the routing key %r at %r, and Belfry does not broadcast: add one to task_queues"
            raise BelfryError("not_found", message % (routing_key, exchange), "routing_key")
        return queues

    def _new_queue(self, queue: str, **_: Any) -> None:
        self.connection.queues.add(queue)

    def _delete(self, queue: str, *_: Any, **__: Any) -> None:
        self.connection.queues.discard(queue)

    def _purge(self, queue: str) -> int:
        raise _control.unsupported("purge")

    def _get(self, queue: str, timeout: float | None = None) -> Record:
        _check_is_for_replies(queue)
        if not _control.replies.get(queue):
            raise Empty
        return _control.replies[queue].pop(0)


class Transport(virtual.Transport):
    """The transport of `belfry://` and `belfrys://`. It connects at the first message."""

    Channel = Channel
    driver_type = "belfry"
    driver_name = "belfry"
    can_parse_url = True

    def __init__(self, client: Any, **options: Any) -> None:
        super().__init__(client, **options)
        self.queues: set[str] = set()

    @cached_property
    def broker(self) -> Broker:
        return Broker(self.client)


def install() -> None:
    wrap(Producer, "maybe_declare", _declare_bound)


def _declare_bound(declare: Method, producer: Any, /, entity: Any, *args: Any, **retry_policy: Any) -> Any:
    """kombu copies the queue of each message, and prepares retries, before it sees that the queue is declared.
    That took a sixth of a delay(). A declaration in memory needs no retry."""
    channel = producer.channel
    if entity and isinstance(channel, Channel):
        return declare(producer, channel.bound(entity))
    return declare(producer, entity, *args, **retry_policy)


def _is_for_events(exchange: str) -> bool:
    return any(app.configured and app.conf.event_exchange == exchange for app in _sender.apps())


def _check_is_for_replies(queue: str) -> None:
    if not (".reply." in queue and queue.endswith(".pidbox")):
        raise NotImplementedError(_NO_CONSUMER)


@signals.worker_init.connect
def _refuse_celery_worker(sender: Any = None, **_: Any) -> None:
    connection = getattr(sender, "_conninfo", None)
    if connection and isinstance(connection.transport, Transport):
        is_of_test = type(sender).__module__ == "celery.contrib.testing.worker"
        raise SystemExit(_NO_TEST_WORKER if is_of_test else _NO_CONSUMER)  # Celery only logs other exceptions
