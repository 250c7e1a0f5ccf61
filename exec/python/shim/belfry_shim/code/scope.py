"""Does for an attempt what a web framework does around a request. It encloses the hooks and the job."""

from __future__ import annotations

import traceback
from contextlib import ExitStack

from valstorm import _attempt, _sentry_support
from valstorm._application import is_recorded
from valstorm._django_support import aclose_stale_connections
from valstorm._groups import has_only
from valstorm._retry import Retry
from valstorm._run import run
from valstorm._stop import Canceled, Stopped, TimedOut

from belfry_shim.code.kinds import Job, Message

_on_loop: set[Scope] = set()  # the open scopes of runs that share their connections


class Scope:
    """Renews Django's connections, keeps Sentry's data of runs apart, and reports a failure."""

    __slots__ = ("_job", "_sentry")

    def __init__(self, job: Job) -> None:
        self._job = job
        self._sentry: ExitStack | None = None

    def open(self, is_renewed: bool) -> None:
        self._sentry = _sentry_support.open_scope()
        if not is_renewed:
            self._job.renew_connections(True)

    def close(self) -> None:
        self._job.renew_connections(False)
        if self._sentry:
            self._sentry.close()

    async def aopen(self) -> None:
        self._sentry = _sentry_support.open_scope()
        await aclose_stale_connections(ping=True, in_use=bool(_on_loop))
        _on_loop.add(self)

    async def aclose(self) -> None:
        _on_loop.discard(self)
        if self._sentry:
            self._sentry.close()
        await aclose_stale_connections(ping=False, in_use=bool(_on_loop))

    def report(self, errors: list[BaseException], done: Message, stop: type[Stopped] | None, stack: str) -> None:
        """Passes the exceptions of an attempt on. `done` is its outcome, and `stack` where it hung or crashed."""
        if stop is TimedOut:  # whatever the code has made of its exception
            done = {"error": {"type": "Timeout", "message": stop.__doc__}, "steps": done.get("steps")}

        if _attempt.is_left_to_other_version(done):
            return

        if stop is Canceled or "error" not in done or not _sentry_support.is_active():
            for error in errors:
                self._job.excepthook(error)
            return

        try:
            self._report_to_sentry(errors, done, stack)
        except Exception:  # it must not change the outcome
            traceback.print_exc(chain=False)

    def _report_to_sentry(self, errors: list[BaseException], done: Message, stack: str) -> None:
        will_retry = _attempt.continues_after(done)

        with _sentry_support.tagging(run.function, run.id, will_retry) as fields:
            if stack:
                fields["extra"] = {"stack": stack}
            if not errors:
                fields["fingerprint"] = [run.function, done["error"]["type"]]  # Sentry has no frames to group it by
                self._capture(_stand_in(done["error"]), will_retry)

            for error in errors:
                self._job.excepthook(error)
                self._capture(error, will_retry)

    def _capture(self, error: BaseException, will_retry: bool) -> None:
        is_expected = will_retry and has_only(error, Retry)
        has_abort_report = self._job.reports_aborts and not run.failure  # a failure handler has none
        is_left_to_framework = has_abort_report and not will_retry and not is_recorded(error)
        if not is_expected and not is_left_to_framework:
            _sentry_support.capture(error, is_last=not will_retry)


def _stand_in(error: Message) -> Exception:
    """An exception for a failure that has none, such as a crash."""
    name = TimedOut.__name__ if error["type"] == "Timeout" else error["type"]  # as if the code had got it
    kind: type[Exception] = type(name, (Exception,), {"__module__": "belfry"})
    return kind(error["message"])
