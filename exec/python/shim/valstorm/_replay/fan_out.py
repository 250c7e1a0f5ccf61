"""Moves the data and the results of a call_each in portions, if they do not fit one message."""

from __future__ import annotations

from typing import Any, Callable, NoReturn

from valstorm._json import Value, decode, encode
from valstorm._replay.attempt import Attempt, Worker
from valstorm._replay.failures import Message

LESS = "pass ids, and let the function read the rest"
WAIT = Value("calls", 480 << 10, TypeError, ValueError, LESS)
ONE_CALL = Value("data of a call", 480 << 10, TypeError, ValueError, LESS)

# The node has the same limits.
FAN_OUT = Value("calls", 64 << 20, TypeError, ValueError, LESS)
LISTED_MAX = 1000  # calls in the wait itself
LISTED_BYTES_MAX = 384 << 10
PORTION_MAX = 250
PORTION_BYTES_MAX = 256 << 10


def prepare(worker: Worker, attempt: Attempt, wait: Message) -> Message:
    """Returns a copy of a wait for the end of the attempt. It stages the calls that must go ahead."""
    count = len(wait.get("calls", ()))
    spills = wait["kind"] == "call_each"
    encoded = encode(wait, FAN_OUT if spills else WAIT)
    wait = decode(encoded.decode())
    if not spills:
        return wait

    wait["spills"] = True
    may_grow = count and attempt.spec.get("keeps_calls")  # by the results that the calls keep
    if count > LISTED_MAX or len(encoded) > LISTED_BYTES_MAX or may_grow:
        calls = wait.pop("calls")
        wait.update(_stage(worker, wait, calls))
    return wait


def load(worker: Worker, step: Message, fail: Callable[[str, str], NoReturn]) -> None:
    """Gives a stored step its `result` and its `failures`, if the leader keeps them in rows."""
    rows = step.get("fan_out")
    if not rows:
        return

    results: list[Any] = []
    failures: list[Message] = []
    while len(results) < rows["calls"]:
        rest = {"first": rows["first"] + len(results), "calls": rows["calls"] - len(results)}
        answer = _ask(worker, {"read": rest, "step": step["name"]})
        portion = answer.get("step", answer)
        if error := portion.get("error"):
            fail(error.get("type", "StepRefused"), error["message"])

        results += portion["result"]
        failures += portion.get("failures", ())
        if "secrets" in portion:
            step.setdefault("secrets", []).extend(portion["secrets"])

    step["result"] = results
    if failures:
        step["failures"] = failures


def _stage(worker: Worker, wait: Message, calls: list[Message]) -> Message:
    """Returns the fields that the wait has in place of its calls."""
    step = {field: wait[field] for field in ("name", "kind", "function")}
    sizes = [len(encode(call, ONE_CALL)) for call in calls]

    staged = 0
    while staged < len(calls):
        portion = calls[staged:_end_of_portion(sizes, staged)]
        answer = _ask(worker, {"stage": {**step, "calls": portion}, "offset": staged})
        if "error" in answer:
            return {"refusal": answer["error"]["message"]}
        staged = answer.get("staged", 0)

    return {"staged": staged}


def _end_of_portion(sizes: list[int], start: int) -> int:
    last = min(start + PORTION_MAX, len(sizes))
    size = sizes[start]
    for end in range(start + 1, last):
        size += sizes[end]
        if size > PORTION_BYTES_MAX:
            return end
    return last


def _ask(worker: Worker, request: Message) -> Message:
    answer = worker.question(calls=request)
    worker.spec["deadline"] = answer.get("deadline")
    return answer
