"""Answers valstorm.patched, and says how far code without a patch may follow a run that has it."""

from __future__ import annotations

from typing import Any, NamedTuple

from valstorm._replay.choices import PREFIX, Choices
from valstorm._replay.jobs import Job, key_of

# Each patch has a topic of choices. A field with a number says whether the patch applies from that position onward.
# A field with the key of a step has the position at which code with the patch has begun that step.
TOPIC = "patch "
ASKED = "asked"  # the last Place at which the code has got a new true answer
RELEASE = "release"  # the digest of the application that has got the first true answer
TRIAL = "trial"  # a false answer has contradicted the journal, so the next replay tries a true one

ANNOUNCED_MAX = 20  # steps after each call of patched; each costs a commit


class Place(NamedTuple):
    """Where the code is in the journal."""

    position: int  # how many steps of the main thread lie before it
    steps: int  # how many steps the journal has, with those of threads


def last_release(steps: list[dict[str, Any]]) -> str:
    """Returns the RELEASE of the newest patch in a journal, or ""."""
    choices = (step.get("result") or {} for step in steps if step["name"].startswith(PREFIX))
    patches = (fields for topics in choices for topic, fields in topics.items() if topic.startswith(TOPIC))
    releases = [fields[RELEASE] for fields in patches if RELEASE in fields]
    return releases[-1] if releases else ""


class Patches:
    """The patches of one attempt. Steps.lock guards it."""

    def __init__(self, choices: Choices, release: str) -> None:
        """`release` is the digest of the application, or "" for stored code."""
        self.answers: dict[str, bool] = {}  # the first for each name that this code knows

        self._choices = choices
        self._release = release
        self._recorded = {
            topic[len(TOPIC):]: dict(fields) for topic, fields in choices.stored.items() if topic.startswith(TOPIC)
        }
        self._declined: dict[int, list[str]] = {}  # the names with false answers, by position
        self._announcements = 0  # left

    def topics(self) -> list[str]:
        return [TOPIC + name for name in self.answers]

    def ask(self, name: str, job: Job, place: Place, has_passed: bool) -> bool:
        """`has_passed` says that the run has finished work to which the code has yet to come."""
        fields = self._recorded.setdefault(name, {})
        start = str(min(_positions(fields), default=place.position))
        answer = self.answers.setdefault(name, fields.get(start, not has_passed or fields.get(TRIAL, False)))
        self._note(job, name, start, answer)
        if answer and self._release and self._is_open(name):
            self._note(job, name, RELEASE, self._release)

        is_main = job.parent is None  # other jobs have no fixed position
        if answer and has_passed and is_main:
            answer = self._applies(name, place.position)
        elif answer and not has_passed and fields.get(ASKED, [None])[0] != place.position:
            self._note_if_spare(job, name, ASKED, list(place))

        if answer:
            self._announcements = ANNOUNCED_MAX
        else:
            self._declined.setdefault(place.position, []).append(name)
        return answer

    def unknown(self, position: int) -> list[str]:
        """The patches that apply at a position, and for which this code has not asked."""
        return [name for name in self._recorded if name not in self.answers and self._applies(name, position)]

    def may_pass(self, position: int) -> bool:
        """Whether the stored steps at a position may belong to a patch that this code does not take. After a stored
        false answer, they may be those of a release that had the change without the call. A new one gets a trial."""
        is_settled = position in self._declined and not self.doubted(position)
        return is_settled or bool(self.unknown(position))

    def doubted(self, position: int) -> list[str]:
        """The patches with a false answer at a position on which no step depends yet."""
        return list(filter(self._is_open, self._declined.get(position, ())))

    def on_trial(self) -> list[str]:
        return [name for name in self.answers if self._recorded[name].get(TRIAL) and self._is_open(name)]

    def note_trials(self, job: Job, names: list[str], begin: bool) -> tuple[str, ...]:
        """Begins or ends trials, and drops the answers of this attempt. Returns the topics to store."""
        for name in names:
            self._choices.replace(job, TOPIC + name, {TRIAL: begin})
        return tuple(TOPIC + name for name in names)

    def unknown_for_thread(self, step: str) -> list[str]:
        """Like `unknown`, for a stored step that has no position."""
        key = key_of("step", step)
        return [name for name, fields in self._recorded.items() if name not in self.answers and key in fields]

    def is_announced(self, step: str, since: int, position: int) -> bool:
        """Whether the patched code has begun this step too. The patch has then not replaced it."""
        unknown = self.unknown(since)
        return bool(unknown) and all(self._recorded[name].get(key_of("step", step)) == position for name in unknown)

    def come_to_step(self) -> None:
        self._announcements -= 1

    def note_new_step(self, step: str, job: Job, place: Place) -> None:
        """Records which patches the code has that begins a step."""
        key = key_of("step", step)
        for name in self.unknown(place.position):
            fields = self._recorded[name]
            asked = Place(*fields.get(ASKED, place))
            has_thread_steps = asked.position == place.position and asked.steps < place.steps
            if fields.get(key) != place.position and not has_thread_steps:
                self._note(job, name, str(place.position), False)

        for name in filter(self.answers.get, self.answers):
            if not self._applies(name, place.position):
                self._note(job, name, str(place.position), True)
            if self._announcements >= 0:
                self._note_if_spare(job, name, key, place.position)

    def _is_open(self, name: str) -> bool:
        fields = self._choices.journaled.get(TOPIC + name, {}).copy()  # another thread may be storing an entry
        return not _positions(fields)

    def _applies(self, name: str, position: int) -> bool:
        fields = self._recorded[name]
        earlier = [other for other in _positions(fields) if other <= position]
        return bool(earlier and fields[str(max(earlier))])

    def _note_if_spare(self, job: Job, name: str, field: str, value: Any) -> None:
        """Only a rollback needs this field, so it must leave room for what each replay needs."""
        if self._choices.is_half_empty():
            self._note(job, name, field, value)

    def _note(self, job: Job, name: str, field: str, value: Any) -> None:
        fields = self._recorded[name]
        is_stored = fields.get(field) == value == self._choices.journaled.get(TOPIC + name, {}).get(field)
        if not is_stored:
            fields[field] = value
            self._choices.note(job, TOPIC + name, {field: value})


def _positions(fields: dict[str, Any]) -> list[int]:
    return [int(field) for field in fields if field.isdigit()]
