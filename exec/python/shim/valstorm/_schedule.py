"""Items that the code of a run schedules."""

from math import ceil

from valstorm._local_time import warn_if_local
from valstorm._run import run

AFTER_MAX = 100 * 365 * 24 * 3600  # seconds; the node has the same limit
NAME_MAX = 200  # characters; likewise


class ScheduleRefused(Exception):
    """The item was not stored. `code` is an error code of the API, such as "not_found". `field` is the
    name of the wrong field, or ""."""

    def __init__(self, code, message, field=""):
        super().__init__(message)
        self.code = code
        self.field = field


class Scheduled:
    """A stored item."""

    __slots__ = ("id", "name", "_at")

    def __init__(self, id, name, at):
        self.id = id
        self.name = name
        self._at = at

    @property
    def run_date_time(self):
        """When it is due: an aware datetime in UTC."""
        from datetime import datetime

        return datetime.fromisoformat(self._at[:-1] + "+00:00")

    def __eq__(self, other):
        if type(other) is not Scheduled:
            return NotImplemented
        return self.id == other.id

    def __hash__(self):
        return hash(self.id)

    def __repr__(self):
        return "Scheduled(id=%r, name=%r, run_date_time=%r)" % (self.id, self.name, self._at)


class Scheduler:
    """Implements the function `schedule`."""

    def __init__(self):
        self._ask = None  # a function that sends an item and its data, and returns the answer
        self._step = str  # a function that returns the name of the caller's step, or ""
        self._run = None  # id and attempt of the run that _names belongs to
        self._names = {}  # by step and name of its items: True if the code gave the name, False if it is the function's
        self._refusals = {}  # how many, by step and name. So the leader can replay each refusal at its place

    def schedule(self, function, *, at=None, after=None, data=None, name=None, key=None, again=None):
        """Schedules one run of a function, with the user of this run. Returns when the item is stored.

            schedule("send the second mail", after="3d", data={"to": "ada"})

        function: its name, its id, or {"id": …}.
        at: a datetime, or a time such as "2099-12-24T12:00:00Z". Without an offset, it is in UTC.
        after: a timedelta, seconds, or a duration such as "90s", "1h30m" or "3d".
        Give either at or after. If the time has passed, the run is due at once.
        data: a dict of JSON, the keyword arguments of the run.
        name: the name of the item. Defaults to the key, or else the name of the function. Within a step, a name
        stands for one item, and so it does outside of steps. If the code schedules it again, for example in its
        next attempt, it gets the same answer, and the stored item stays as it is.
        key: your own name for the item, such as "lead/42/follow-up". No other open item has it.
        again: what happens while one has it: "refuse" (the default) unless it has the same content, "keep"
        that one, or "replace" it.

        Raises ScheduleRefused if the item cannot be stored.
        """
        if self._ask is None:
            raise RuntimeError("only the code of a run can schedule: in a test, run it with valstorm.testing.play()")
        if isinstance(function, dict):
            shown = function.get("id")
        else:
            shown = function
        if not isinstance(shown, str):
            raise TypeError("function must be a name, an id or {\"id\": …}, not %r" % (function,))
        if (at is None) == (after is None):
            raise TypeError("give one of at and after")
        for field, value in (("key", key), ("again", again)):
            if value is not None and not isinstance(value, str):
                raise TypeError("%s must be a string, not %s" % (field, type(value).__name__))
        given = name is not None
        if not given and key:
            name = key if len(key) <= NAME_MAX else _shortened(key)
            given = again != "replace"  # under the same name, it would replace nothing
        elif not given:
            name = shown
        elif not isinstance(name, str):
            raise TypeError("name must be a string, not %s" % type(name).__name__)
        names, step = self._of_this_run(), self._step()
        if (step, name) in names and not (given and names[step, name]):
            who = "step" if step else "run"
            raise ValueError("this %s has scheduled %r before: give each item a name of its own" % (who, name))
        if isinstance(function, dict):
            function = {"id": shown}
        item = {"name": name, "function": function, "key": key or "", "again": again or ""}
        item["try"] = self._refusals.get((step, name), 0) + 1
        if step:
            item.update(step=step, also_outside=("", name) in names)
        if at is not None:
            item["at"] = _time(at)
        else:
            item["after"] = _duration(after)
        if data is not None and not isinstance(data, dict):
            raise TypeError("data must be a dict, not %s" % type(data).__name__)
        answer = self._ask(item, data)
        error = answer.get("error")
        if error:
            self._refusals[step, name] = item["try"]
            raise ScheduleRefused(error["code"], error["message"], error.get("field", ""))
        names[step, name] = given
        return Scheduled(answer["id"], name, answer["run_date_time"])

    def _of_this_run(self):
        """Returns the names that this run has used. They prevent a mistake: if code schedules a function
        twice without names, the second item would count as the first, and never be stored."""
        if self._run != (run.id, run.attempt):
            self._run, self._names = (run.id, run.attempt), {}
            self._refusals = {}
        return self._names


scheduler = Scheduler()


def _shortened(key: str) -> str:
    """A name for a long key, which other keys do not get."""
    from hashlib import sha256

    return key[:NAME_MAX - 17] + "~" + sha256(key.encode("utf-8", "replace")).hexdigest()[:16]


def _time(at):
    if isinstance(at, str):
        return at
    if not hasattr(at, "isoformat") or not hasattr(at, "hour"):
        raise TypeError("at must be a datetime or a string, not %s" % type(at).__name__)
    warn_if_local("at", at)
    return at.isoformat()


def _duration(after):
    if isinstance(after, str):
        return after
    if hasattr(after, "total_seconds"):
        after = after.total_seconds()
    if isinstance(after, bool) or not isinstance(after, (int, float)):
        raise TypeError("after must be a timedelta, seconds or a string, not %s" % type(after).__name__)
    if not 0 <= after <= AFTER_MAX:  # also true for NaN
        raise ValueError("after must be 0 seconds to 100 years, not %r" % after)
    return "%dms" % ceil(after * 1000)
