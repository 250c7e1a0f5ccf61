"""Moves the rows of an outbox to Belfry. It deletes a row after Belfry has stored it, and Belfry ignores a known id."""

from __future__ import annotations

import time
from contextlib import contextmanager
from typing import Iterator, NamedTuple, NoReturn, Protocol, Sequence

from valstorm.client._request import Record
from valstorm.outbox._drivers import Connection
from valstorm.outbox._table import ITEM_BYTES_MAX, MISSING

ROWS_MAX = 200  # in one request
REVIEW_EVERY = 2.0  # seconds between the retries of refused rows, and between reports
POLL_EVERY = 0.25  # seconds, without notifications

# The timeout frees the lock of a relay that is frozen or cut off. Its executor waits less for the leader.
_BEGIN = """
begin isolation level read committed;
set local idle_in_transaction_session_timeout = '15s';
set local client_encoding = 'UTF8'
"""

# Relays take turns. With SKIP LOCKED, an older job could arrive last, and replace a newer one.
_LOCK = "select pg_try_advisory_xact_lock(hashtext('belfry_outbox'), 'belfry_outbox'::regclass::oid::int)::text"

_NEW = "refused_at is null order by n"
_REFUSED = f"refused_at < now() - interval '{REVIEW_EVERY / 2} seconds' order by refused_at, n"

# FOR UPDATE skips what an operator is deleting.
_READ = f"""
with chosen as (select n, id, item, replaced_by from belfry_outbox where %s limit {ROWS_MAX} for update skip locked),
     sized as (select *, sum(octet_length(item)) over (order by n) as bytes from chosen)
select n::text, id, item, concat(replaced_by) from sized where bytes <= {ITEM_BYTES_MAX} order by sized.n
"""

_REFUSE = """
update belfry_outbox set refused_at = now(), error = convert_from(decode(reason, 'hex'), 'UTF8')
from (values %s) as refusals (number, reason) where n = number
"""

_REPLACEMENT = "select id from belfry_outbox where replaces and key = earlier.key and n > earlier.n order by n limit 1"

# Otherwise the retry of a refused row could replace the job that was meant to replace it.
_MARK_REPLACED = f"""
update belfry_outbox earlier set replaced_by = ({_REPLACEMENT})
where refused_at is not null and replaced_by is null and ({_REPLACEMENT}) is not null
"""

_OLDEST_REFUSED = """
select rows::text, concat(id, ': ', error), to_char(created_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')
from (select count(*) as rows, min(n) as n from belfry_outbox where refused_at is not null) refused
join belfry_outbox using (n)
"""


class Executor(Protocol):
    def send(self, rows: list[Record]) -> dict[str, str]:
        """Returns the reasons of the refused rows, by id. All other rows are stored."""

    def report(self, problem: Record | None) -> None:
        """Tells of the refused rows. It blocks while Belfry has no leader."""


class _Moved(NamedTuple):
    sent: int = 0
    stored: int = 0


class Relay:
    """After an exception, its connection must be closed."""

    def __init__(self, connection: Connection, executor: Executor) -> None:
        self._db = connection
        self._executor = executor

    def run(self) -> NoReturn:
        pause = self._start()
        review_at = 0.0

        while True:
            new = self._move(_NEW)

            if time.monotonic() >= review_at:
                retried = self._move(_REFUSED)
                self._executor.report(self._problem())
                review_at = time.monotonic() + (0 if retried.stored else REVIEW_EVERY)

            self._db.wait(0 if new.sent else min(pause, review_at - time.monotonic()))

    def _start(self) -> float:
        """Returns the longest pause between two looks at the table."""
        self._db.execute("commit")  # the application's setup may have begun a transaction
        with self._transaction():
            [(pid, table)] = self._db.query("select pg_backend_pid()::text, concat(to_regclass('belfry_outbox'))")

        if not table:
            raise RuntimeError(MISSING)
        if int(pid) != self._db.pid:  # a pooler, which would pass our notifications to its other clients
            return POLL_EVERY

        self._db.listen()
        return REVIEW_EVERY

    def _move(self, selection: str) -> _Moved:
        with self._transaction():
            [(locked,)] = self._db.query(_LOCK)
            if locked != "true":  # the other relay gets the same notifications
                return _Moved()

            self._db.execute(_MARK_REPLACED)  # a killed relay may have sent the later row
            rows = self._db.query(_READ % selection)
            return self._send(rows) if rows else _Moved()

    def _send(self, rows: Sequence[Sequence[str]]) -> _Moved:
        reasons = self._executor.send([{"id": id, "item": item, "replaced_by": by} for _, id, item, by in rows])
        refusals = ["(%s, '%s')" % (n, reasons[id].encode().hex()) for n, id, *_ in rows if id in reasons]
        stored = [n for n, id, *_ in rows if id not in reasons]

        if refusals:
            self._db.execute(_REFUSE % ", ".join(refusals))
        if stored:
            self._db.execute("%s; delete from belfry_outbox where n in (%s)" % (_MARK_REPLACED, ", ".join(stored)))
        return _Moved(len(rows), len(stored))

    def _problem(self) -> Record | None:
        with self._transaction():
            oldest = self._db.query(_OLDEST_REFUSED)
        if not oldest:
            return None

        count, error, since = oldest[0]
        return {"refused": int(count), "error": error, "since": since}

    @contextmanager
    def _transaction(self) -> Iterator[None]:
        self._db.execute(_BEGIN)
        yield
        self._db.execute("commit")
