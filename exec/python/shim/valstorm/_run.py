"""The current run, for its code."""

from contextvars import ContextVar


class RunState:
    """One of several runs in a worker with runs_per_worker."""

    def __init__(self, spec: dict) -> None:
        self.spec = spec
        self.hooks: list = []  # those that it has registered itself
        self.scheduled: tuple = ({}, {})  # its names and refusals: see Scheduler
        self.scheduling = None  # an asyncio.Lock, from the first aio.schedule on


current: "ContextVar[RunState | None]" = ContextVar("valstorm.run", default=None)  # other workers never set it


def _attempt_number(spec: dict, field: str) -> "int | None":
    """The leader numbers all claims. A claim that was handed back before the code began is no attempt."""
    claim = spec.get(field)
    return claim and claim - spec.get("unstarted_claims", 0)


class Source:
    """What has started a run. `kind` is "item", "trigger" (a schedule) or "call", and `id` is its id."""

    __slots__ = ("kind", "id")

    def __init__(self, kind, id):
        self.kind = kind
        self.id = id

    def __eq__(self, other):
        if type(other) is not Source:
            return NotImplemented
        return (self.kind, self.id) == (other.kind, other.id)

    def __hash__(self):
        return hash((self.kind, self.id))

    def __repr__(self):
        return "Source(kind=%r, id=%r)" % (self.kind, self.id)


class Failure:
    """The failure of another run, for its `on_failure`. See `Run.failure`."""

    def __init__(self, fields: dict) -> None:
        self.run = fields["run"]
        self.function = fields["function"]
        self.title = fields.get("title") or fields["function"]
        self.attempts = fields["attempts"]
        self.key = fields.get("key")
        self.work_id = fields.get("work_id")
        self.may_be_done = bool(fields.get("doubt"))
        self.first_scheduled_for = _time(fields["first_scheduled_for"])

        self.type = fields["error"]["type"]
        self.message = fields["error"]["message"]
        self.traceback = fields["error"].get("traceback", "")

    def __str__(self) -> str:
        return "%s: %s" % (self.type, self.message)

    def __repr__(self) -> str:
        return "Failure(run=%r, type=%r, message=%r)" % (self.run, self.type, self.message)


class Run:
    """The current run. Outside of a run, all fields are `None`.

    All runs of a process use the same object, so you can write `from valstorm import run` at the top of a module.
    """

    __slots__ = ("_of_process",)

    def __init__(self):
        self._of_process = {}

    @property
    def _spec(self):
        state = current.get()
        return self._of_process if state is None else state.spec

    @_spec.setter
    def _spec(self, spec):
        self._of_process = spec

    @property
    def id(self):
        """The id of the run. All its attempts have the same id."""
        return self._spec.get("run")

    @property
    def work_id(self) -> "str | None":
        """A UUID that is the same in all retries, reruns and backfills of one item, due time, call or manual start.
        Give it to other services as an idempotency key."""
        return self._spec.get("work_id")

    @property
    def attempt(self):
        """The number of this attempt, from 1. Snoozed attempts count too."""
        return _attempt_number(self._spec, "attempt")

    @property
    def max_attempts(self):
        """The number of the last attempt that `retry` allows. If that attempt raises, the run fails. It grows by one
        with each snooze and each attempt that was lost with its executor."""
        return _attempt_number(self._spec, "max_attempts")

    @property
    def scheduled_for(self):
        """The run's due time, as an aware datetime in UTC."""
        return _time(self._spec.get("scheduled_for"))

    @property
    def first_scheduled_for(self):
        """The original due time of the work, as an aware datetime in UTC. Reruns and called runs inherit it. For other
        runs it equals `scheduled_for`."""
        return _time(self._spec.get("first_scheduled_for")) or self.scheduled_for

    @property
    def time_zone(self) -> "str | None":
        """The time zone of the run's schedule or item, such as "Europe/Berlin". Reruns and called runs inherit it.
        It is "UTC" for work without a zone."""
        return self._spec.get("time_zone", "UTC") if self._spec else None

    @property
    def key(self) -> "str | None":
        """The idempotency key of the item or the run, without a suffix such as `~2`, or `None`."""
        return self._spec.get("key")

    @property
    def link(self) -> "str | None":
        """The URL of the run in the web UI, for example for an e-mail that asks for an approval.
        It contains no secret."""
        return self._spec.get("link")

    @property
    def rule(self) -> "str | None":
        """The name of the rule that has created the run's item, or `None`."""
        return self._spec.get("rule")

    @property
    def data_from(self) -> "str | None":
        """`"rule"` if that rule had `data` when it created the item, or `"message"` if it passed on a sender's message.
        `"code"` for a task of an application that `call` or `schedule` has started.
        Edits and reruns keep the value. `None` for other runs, and for items from before 0.6.0."""
        return self._spec.get("data_from")

    @property
    def after(self) -> "float | None":
        """The number of seconds by which that rule delays its items. It is 0 for other runs."""
        return self._spec.get("after_ms", 0) / 1000 if self._spec else None

    @property
    def count(self) -> "int | None":
        """The number of messages that the rule has merged into this run. It is 1 for other runs."""
        return self._spec.get("count", 1) if self._spec else None

    @property
    def origins(self) -> "list[str] | None":
        """Where the events of Belfry came from that the rule has merged into this run, such as
        `["schedule Payroll", "function mail"]`. It has at most 2,000 bytes, and is empty for other runs."""
        return list(self._spec.get("origins", ())) if self._spec else None

    @property
    def origins_left_out(self) -> "int | None":
        """The number of merged events whose origin found no room in `origins`."""
        return self._spec.get("origins_left_out", 0) if self._spec else None

    @property
    def event_title(self) -> "str | None":
        """The name of the schedule, or else the function, of the item or run whose event is the data. It has no
        arguments, so an alert may show it. `None` for other data, and in automations."""
        return self._spec.get("event_title")

    @property
    def deadline(self):
        """When the run times out, as an aware datetime in UTC, or `None`."""
        spec = self._spec
        if "deadline" in spec or not spec.get("timeout_ms") or "began" not in spec:
            return _time(spec.get("deadline"))
        from datetime import datetime, timezone

        return datetime.fromtimestamp(spec["began"] / 1e9 + spec["timeout_ms"] / 1e3, timezone.utc)

    @property
    def function(self):
        """The function's name."""
        return self._spec.get("function_name")

    @property
    def function_id(self):
        """The function's id."""
        return self._spec.get("function")

    @property
    def function_version(self):
        """The version of the function's code that this run uses."""
        return self._spec.get("function_version")

    @property
    def source(self):
        """What has started the run. `source.kind` is "item", "trigger" (a schedule) or "call", and `source.id` is its
        id."""
        source = self._spec.get("source")
        return source and Source(source["kind"], source["id"])

    @property
    def trigger(self):
        """The id of the schedule that has started the run, or `None`."""
        return self._id_of("trigger")

    @property
    def item(self):
        """The id of the scheduled item that has started the run, or `None`."""
        return self._id_of("item")

    @property
    def user(self):
        """The user for whom the run works, as a `valstorm.models.User`. Stored code also gets it as `current_user`."""
        new_user = self._spec.get("new_user")
        return new_user and new_user()

    @property
    def started_by(self) -> "str | None":
        """The id of the user who has created the item, asked for the run or the rerun, or sent the rule's message. It
        is "belfry" for the due times of a schedule, and for rules on Belfry's events. Called, scheduled and enqueued
        work inherits it."""
        return self._spec.get("started_by")

    @property
    def trace(self) -> "dict[str, str] | None":
        """The W3C trace context that came with the run, as the headers `traceparent` and `tracestate`. It is empty
        without a context."""
        return dict(self._spec.get("trace", ())) if self._spec else None

    @property
    def failure(self) -> "Failure | None":
        """The failure that this run handles as `on_failure` of another function, or `None`. It has the `type`,
        `message` and `traceback` of the error. `run` is the id of the failed run, and `title`, `function`,
        `attempts`, `key`, `work_id` and `first_scheduled_for` describe that run. `may_be_done` is true if it may have
        done its work anyway, as after a timeout, a crash or a result that Belfry could not store."""
        failure = self._spec.get("failure")
        return Failure(failure) if failure else None

    def _id_of(self, kind):
        source = self.source
        return source.id if source and source.kind == kind else None

    def __repr__(self):
        return "Run(id=%r, attempt=%r, function=%r)" % (self.id, self.attempt, self.function)


run = Run()


def _time(text):
    """Reads a time in UTC such as 2026-03-01T12:00:00.25Z."""
    if text is None:
        return None
    from datetime import datetime

    seconds, _, fraction = text.rstrip("Z").partition(".")
    return datetime.fromisoformat(seconds + "+00:00").replace(microsecond=int(fraction[:6].ljust(6, "0")))
