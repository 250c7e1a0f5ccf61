"""Finds the steps of the code in a journal that other code may have written. Callers hold Steps.lock."""

from __future__ import annotations

from typing import Any, Callable

from valstorm._forms import is_of
from valstorm._replay.attempt import Attempt
from valstorm._replay.failures import Message, final_failure
from valstorm._replay.patches import Place

DIFFERS = "ReplayDiffers"

UNREPEATABLE = "put clocks, random numbers and what it reads into steps"
RERUN = "continue this run with: belfry run retry %s --keep-steps"


def patched(attempt: Attempt, name: str) -> bool:
    if attempt.outer():  # no replay comes here
        return attempt.patches.answers.get(name, True)

    job = attempt.jobs.current()
    keeps_calls = attempt.spec.get("keeps_calls") and not attempt.spec.get("has_new_steps")
    has_passed = attempt.next_stored() or _left(attempt, job.last) or keeps_calls
    return attempt.patches.ask(name, job, place_of(attempt), bool(has_passed))


def place_of(attempt: Attempt) -> Place:
    expected = attempt.next_stored()
    return Place(attempt.positions[expected["name"]], attempt.finished) if expected else attempt.end_of_journal()


def follow_rename(attempt: Attempt, name: str, function: Any) -> str:
    """A step that is named after a function keeps the name with which its run began."""
    stored = attempt.spec.get("changes", {}).get("steps", {}).get(name)
    if not stored:
        return name

    if callee_of(function) != name:
        return name
    return attempt.renames.setdefault(name, stored if attempt.has_step(stored) else name)


def callee_of(function: Any) -> str | None:
    """The name of the function of a call, or of the task that runs as a step."""
    if isinstance(function, str):
        return function

    owner = getattr(function, "__self__", None)
    return getattr(owner, "name") if is_of(owner, "valstorm", "Definition") else None


def take(attempt: Attempt, name: str, kind: str, main: bool) -> tuple[Message | None, Message | None]:
    """Returns the stored step of a name, and the stored step that contradicts the code. Each may be None."""
    optional = attempt.optional.pop(name, None)
    stored = optional or attempt.stored.get(name)
    has_order = main and not optional and name not in attempt.canceled and not (stored and stored.get("thread"))

    expected = attempt.next_stored()
    if stored and stored["kind"] != kind:
        return stored, expected or stored

    if has_order and expected and stored is not expected:
        may_pass = attempt.patches.may_pass(place_of(attempt).position) if stored else _is_announced(attempt, name)
        if not may_pass:
            return stored, expected
        _pass_to(attempt, stored)

    attempt.stored.pop(name, None)
    attempt.patches.come_to_step()
    return stored, None


def replaced_by(attempt: Attempt, name: str) -> Message | None:
    """A stored step of the other branch of a patch that may have done the work of a new step. Steps of threads have no
    order, so `take` cannot tell."""
    patches = attempt.patches
    position = place_of(attempt).position
    if patches.on_trial() or patches.unknown(position) and not _is_announced(attempt, name):
        return next((step for step in _left(attempt, 0) if step["name"] in attempt.stored), None)
    return attempt.next_stored() if patches.doubted(position) else None


def taken_from_patch(attempt: Attempt, stored: Message, changed: str) -> str:
    """Describes a stored step with other arguments if an unknown patch may have begun it, and else returns "".

    A name that several steps may use proves nothing: without the patch, mail#2 becomes mail. That applies to each
    call, which is named after its task."""
    name = stored["name"]
    is_numbered = "#" in name or attempt.has_step(name + "#2")
    was_passed = attempt.turns[name] < attempt.main_turn
    if stored["kind"] == "step" and not is_numbered and not was_passed:
        return ""

    position = attempt.positions.get(name)
    unknown = attempt.patches.unknown_for_thread(name) if position is None else attempt.patches.unknown(position)
    if not unknown:
        return ""
    return _difference(stored, "gives it another value for " + changed, _missing_patch(attempt, unknown[-1]))


def decline(attempt: Attempt, reason: str) -> Message | None:
    """The ending that leaves a run to another version of its task, or None if no such version is left."""
    if "other_versions" not in attempt.spec:
        return None
    return {**final_failure(DIFFERS, reason), "unfit_versions": [attempt.spec["app_digest"]]}


def try_other_answer(attempt: Attempt, ending: Message, store: Callable[[tuple[str, ...]], bool]) -> None:
    """A run may have the steps of a patch from a release that did not call `patched` yet. So if the code differs just
    after a false answer, the next replay tries a true one. If that differs too, the run fails without an answer."""
    if "unfit_versions" in ending:
        return

    patches = attempt.patches
    job = attempt.jobs.main
    if doubted := patches.doubted(place_of(attempt).position):
        topics = patches.note_trials(job, doubted[-1:], begin=True)
        ending["replay_again"] = store(topics)
    elif tried := patches.on_trial():
        store(patches.note_trials(job, tried, begin=False))


def left_at_return(attempt: Attempt) -> Message | None:
    return None if attempt.patches.may_pass(place_of(attempt).position) else attempt.next_stored()


def mismatch(attempt: Attempt, stored: Message, now: str) -> str:
    return _difference(stored, now, _advice(attempt, stored))


def _difference(stored: Message, now: str, advice: str) -> str:
    return 'the run had %s "%s" here, and now the code %s: %s' % (stored["kind"], stored["name"], now, advice)


def _changed(spec: Message) -> str:
    deploy = spec.get("changes", {}).get("deploy")
    return "the code has changed since the run began" + (" (%s)" % deploy if deploy else "")


def _missing_patch(attempt: Attempt, name: str) -> str:
    lost = 'the run has the patch "%s", which this code does not ask for' % name
    remedy = "deploy code with that patch and the run's steps, and " + RERUN % attempt.spec.get("run")
    return "%s, and %s: %s" % (_changed(attempt.spec), lost, remedy)


def _advice(attempt: Attempt, stored: Message) -> str:
    spec = attempt.spec
    if unknown := attempt.patches.unknown(place_of(attempt).position):
        return _missing_patch(attempt, unknown[-1])
    if not spec.get("task"):
        return UNREPEATABLE + ", and put a change to the steps of a begun run under valstorm.patched"

    remedy = 'put the change under if valstorm.patched("NAME"), deploy that, and ' + RERUN % spec.get("run")
    if stored["kind"] in ("call", "call_each"):
        remedy = "apply a renamed task with was, or else " + remedy
    if spec.get("changes", {}).get("deploy"):
        return "%s: %s" % (_changed(spec), remedy)
    return "%s; or if a deploy has changed the steps since the run began, %s" % (UNREPEATABLE, remedy)


def _is_announced(attempt: Attempt, name: str) -> bool:
    return attempt.patches.is_announced(name, place_of(attempt).position, len(attempt.positions))


def _left(attempt: Attempt, after: int) -> list[Message]:
    """The stored steps to which the code has not come, after a turn and after the last step of the main thread."""
    after = max(after, attempt.main_turn)
    steps = (*attempt.stored.values(), *attempt.optional.values())
    return [step for step in steps if attempt.turns[step["name"]] > after]


def _pass_to(attempt: Attempt, target: Message | None) -> None:
    """The passed steps keep their results, since a patch may have moved one that this code has further on."""
    while (step := attempt.next_stored()) and step is not target:
        name = step["name"]
        attempt.optional[name] = attempt.stored.pop(name)
        attempt.order.returned(attempt.turns[name])
