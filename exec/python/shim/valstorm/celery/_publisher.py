"""Publishes queued jobs to another broker, for belfry item move-to-broker. cli/project/application calls it."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any
from urllib.parse import quote

from kombu import Producer, pools
from kombu.exceptions import OperationalError

from valstorm.celery import _outgoing
from valstorm.celery._message import name_of
from valstorm.celery._transport import Transport
from valstorm.client._request import Record

_SENDER = "belfry.beat."  # begins the names of the tasks that send a beat entry
_SET_URL = "set broker_url to the other broker, as with CELERY_BROKER_URL=redis://HOST"


class _Refused(Exception):
    """The broker cannot be used. The text has no password."""


class Publisher:
    """Uses the broker in the application's settings, with its transport options and TLS."""

    def __init__(self, app: Any) -> None:
        self._app = app
        self._connection: Any = None

    def describe(self) -> Record:
        return {"app": name_of(self._app), "tasks": list(self._app.tasks)}

    def connect(self) -> Record:
        try:
            self._connect()
        except _Refused as error:
            return {"error": str(error)}
        return {"broker": self._address()}

    def _connect(self) -> None:
        if not self._app.conf.broker_write_url:  # Celery would guess a RabbitMQ on this machine
            raise _Refused("the application has no broker: " + _SET_URL)

        try:
            # Without confirmations, RabbitMQ may drop a message that counts as sent.
            self._connection = self._app.connection_for_write(transport_options={"confirm_publish": True})
            transport = self._connection.transport
        except Exception as error:  # its text may quote any part of the URL
            advice = "check its form, and install the client library, as with pip install 'celery[redis]'"
            raise _Refused("kombu cannot use the broker URL (%s): %s" % (type(error).__name__, advice)) from None

        if isinstance(transport, Transport):
            raise _Refused("the application's broker is Belfry: %s, and remove broker_transport" % _SET_URL)
        if transport.driver_type == "memory":
            raise _Refused("a broker in memory would lose the tasks: " + _SET_URL)

        try:
            self._connection.ensure_connection(max_retries=1, interval_start=0)
            self._producer = Producer(self._connection.default_channel, auto_declare=False)
        except Exception as error:
            message = "%s cannot be reached (%s): start it, or correct broker_url"
            raise _Refused(message % (self._address(), self._masked(error))) from None

        self._app.amqp._producer_pool = pools.producers[self._connection]  # for the senders of beat entries

    def publish(self, jobs: Iterable[Record], dry_run: bool) -> Record:
        """Stops at the first error of the broker. A refusal is "" for a job that the broker has."""
        refusals = []
        for job in jobs:
            try:
                self._publish_one(job, dry_run)
                refusals.append("")
            except _outgoing.Stays as refusal:
                refusals.append(str(refusal))
            except Exception as error:
                message = "%s has not confirmed %s (%s): check that broker"
                return {"refusals": refusals, "error": message % (self._address(), job["run"], self._masked(error))}

        return {"refusals": refusals}

    def _publish_one(self, job: Record, dry_run: bool) -> None:
        if not job["task"].startswith(_SENDER):
            message = _outgoing.message_of(self._app, job)
            if not dry_run:
                self._producer.publish(**message)
        elif not dry_run:
            self._run_sender(job["task"])

    def _run_sender(self, name: str) -> None:
        """No Celery worker has this task, so its entry is sent from here."""
        try:
            self._app.tasks[name].run()
        except Exception as error:
            cause = error.__context__ or error  # beat wraps each error
            if isinstance(cause, (OperationalError, *self._connection.connection_errors)):
                raise
            raise _outgoing.Stays("its entry cannot be sent: " + self._masked(cause)) from None

    def _address(self) -> str:
        connection = self._connection
        host = connection.hostname or ""
        if "://" in host:  # the transport reads the URL itself, which may have credentials anywhere
            return str(host.partition("://")[0]) + "://…"

        port = ":%s" % connection.port if connection.port else ""
        path = (connection.virtual_host or "").strip("/")
        return "%s://%s%s%s" % (connection.transport_cls, host, port, path and "/" + path)

    def _masked(self, error: BaseException) -> str:
        text = ("%s: %s" % (type(error).__name__, error)).partition("\n")[0]
        password = self._connection.password
        return text.replace(password, "**").replace(quote(password, safe=""), "**") if password else text
