"""play with the record of a real run. testing/internal/libraries gives it records of a node."""

import unittest

from valstorm import aio, call_each, patched, sleep, step
from valstorm.testing import PlayFailed, play

TIME = "2030-01-01T00:00:00.000Z"
WAITING = {"name": "sleep", "kind": "sleep", "status": "Waiting"}


def record(*steps, **fields):
    steps = [{"kind": "step", "status": "Completed", "started_date": TIME, **step} for step in steps]
    return {"id": "run_1", "scheduled_for": TIME, "running_user": {"id": "ann"}, "steps": steps, **fields}


class RealRuns(unittest.TestCase):
    def test_nothing_new_runs(self):
        effects = []

        def execute(user, order):
            self.assertEqual((user.id, order, step("a", effects.append, "a")), ("ann", 7, "stored"))
            if patched("p"):
                step("b", effects.append, "b")
            sleep(1)
            effects.append("outside of steps")

        first = {"name": "a", "result": "stored"}
        for steps in ([], [first], [first, WAITING], [first, {**WAITING, "status": "Completed"}]):
            play(execute, run=record(*steps, data={"order": 7}))

        play(lambda _: effects.append("a run without steps"), run=record())
        play(lambda _: step("b", effects.append, "b"), run=record({"name": "a", "thread": True}))
        self.assertEqual(effects, [])

    def test_code_that_does_not_fit_fails(self):
        for execute, message in (
            (lambda _: step("new", self.fail), 'ReplayDiffers.* comes to step "new"'),
            (lambda _: aio.step("new", self.fail), 'ReplayDiffers.* comes to step "new"'),
            (lambda _: None, "ReplayDiffers.* returns"),
            (lambda _, new: sleep(1), "the code raises TypeError"),
        ):
            with self.assertRaisesRegex(PlayFailed, "run_1: " + message):
                play(execute, run=record(WAITING))

    def test_a_patch_that_came_a_release_too_late(self):
        def execute(_):
            step("new" if patched("p") else "old", self.fail)
            sleep(1)

        play(execute, run=record({"name": "new"}, WAITING))
        with self.assertRaisesRegex(PlayFailed, "ReplayDiffers"):
            play(execute, run=record({"name": "other"}, WAITING))

    def test_an_incomplete_record_is_refused(self):
        for run in ("run_1", record(has_steps=True), record(hidden=["steps"])):
            with self.assertRaises((TypeError, ValueError)):
                play(print, run=run)

    def test_a_large_fan_out_needs_its_results(self):
        run = record({"name": "f", "kind": "call_each", "fan_out": {"first": 1, "calls": 2}}, WAITING)
        with self.assertRaisesRegex(PlayFailed, "give their list"):
            play(print, run=run)
        play(lambda _: sleep(sum(call_each("f", [{}, {}]))), run=run, results={"f": [1, 2]})
