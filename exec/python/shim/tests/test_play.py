import asyncio
import itertools
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from pathlib import Path
from unittest.mock import Mock

import valstorm
from valstorm import aio, call, call_each, sleep, step, wait_for
from valstorm.models import User
from valstorm.testing import Item, PlayFailed, Send, play

START = datetime(2026, 3, 1, 12, tzinfo=timezone.utc)
DAY = timedelta(days=1)


class Runs(unittest.TestCase):
    def test_the_code_gets_data_user_and_run(self):
        def execute(current_user, pair):
            return current_user.email, pair, valstorm.run.key, valstorm.run.scheduled_for == START

        played = play(execute, {"pair": (1, 2)}, user=User(id="ada", email="a@b.c"), key="k", start=START)
        self.assertEqual(played.result, ["a@b.c", [1, 2], "k", True])

    def test_the_error_of_a_run_is_kept_and_result_raises_it(self):
        for execute, kind in ((lambda _: 1 / 0, "ZeroDivisionError"), (lambda _: {1}, "ResultNotJSON")):
            played = play(execute)
            self.assertEqual(type(played.error).__name__, kind)
            with self.assertRaises(type(played.error)):
                played.result
        self.assertIsNone(play(lambda _: sys.exit(0)).result)

    def test_each_step_runs_once_and_other_code_again(self):
        inside, outside = Mock(return_value=[1]), Mock()

        def execute(_):
            outside()
            for _ in range(2):
                step("a", inside).append(2)
            sleep("2d")
            sleep(START + 3 * DAY)
            return valstorm.now().day

        played = play(execute, start=START)
        self.assertEqual((played.result, inside.call_count, played.sleeps), (4, 2, [2 * DAY, DAY]))
        self.assertEqual((list(played.steps), played.steps["a"].result), (["a", "a#2", "sleep", "sleep#2"], [1]))
        self.assertGreater(outside.call_count, 3)

    def test_each_step_has_its_own_tries(self):
        for max_attempts, error, calls in ((3, OSError, 3), (2, OSError, 2), (3, valstorm.Fail, 1)):
            first, second = Mock(side_effect=[OSError(), 1]), Mock(side_effect=[error("no"), error("no"), 2])
            played = play(lambda _: step("a", first) + step("b", second), max_attempts=max_attempts)
            self.assertEqual(second.call_count, calls)
            if calls == 3:
                self.assertEqual((played.result, played.elapsed.seconds), (3, 40))
            else:
                self.assertEqual((played.error.step, played.error.type), ("b", error.__name__))
                self.assertIsInstance(played.error.__cause__, error)

    def test_a_snooze_uses_no_try(self):
        work = Mock(side_effect=[valstorm.Snooze(after="1d"), valstorm.Snooze(after="1d"), 7])
        played = play(lambda _: step("a", work))
        self.assertEqual((played.result, played.elapsed), (7, 2 * DAY))

    def test_signals_come_at_their_time_and_from_their_user(self):
        def execute(_):
            taken = [wait_for("yes", "no", timeout="2d", by=["ada", "bob"]) for _ in range(3)]
            return [signal and [signal.name, signal.user, signal.data] for signal in taken]

        stranger = Send("yes", user="eve")
        played = play(execute, signals=[Send("no", 5, "bob", after="3d"), stranger, "yes"])
        self.assertEqual(played.result, [["yes", "ada", None], None, ["no", "bob", 5]])
        self.assertEqual((played.elapsed, played.signals_left), (3 * DAY, [stranger]))

    def test_calls_get_the_given_results(self):
        def execute(_):
            try:
                call_each("invert", [{"n": call("one")}, {"n": 0}])
            except valstorm.CallsFailed as failed:
                return failed.results, failed.errors[1].type

        played = play(execute, results={"one": 1, "invert": lambda n: play(lambda _: step("a", int) + 1 / n).result})
        self.assertEqual(played.result, [[1, None], "ZeroDivisionError"])
        self.assertEqual(played.calls, [("one", {}), ("invert", {"n": 1}), ("invert", {"n": 0})])
        self.assertEqual(play(lambda _: call("f"), results={"f": KeyError("x")}).error.type, "KeyError")

    def test_a_fan_out_may_outgrow_one_message(self):
        def execute(_):
            return sum(map(len, call_each("echo", [{"text": 500 * "x"}] * 1100)))

        self.assertEqual(play(execute, results={"echo": lambda text: text}).result, 550_000)

    def test_an_item_is_scheduled_once_and_not_from_a_finally_that_a_worker_skips(self):
        def execute(_):
            valstorm.schedule("first", after="4 hours", data={"n": 1}, key="k")
            try:
                sleep("1d")
            finally:
                valstorm.schedule("last", after=0)

        self.assertEqual(play(execute, start=START).scheduled, [
            Item("first", "k", START + timedelta(hours=4), {"n": 1}, "k"),
            Item("last", "last", START + DAY, None, None),
        ])

    def test_tasks_and_threads_have_steps(self):
        async def double(n):
            await asyncio.sleep(0)
            return 2 * n

        async def with_tasks(_):
            doubled = await asyncio.gather(*(aio.step("n%d" % n, double, n) for n in range(3)))
            await aio.sleep("1d")
            return await aio.step("sum", sum, doubled)

        def with_threads(_):
            with ThreadPoolExecutor() as pool:
                return step("sum", sum, list(pool.map(lambda n: step("n%d" % n, double, n), range(3))))

        async def in_an_async_test(execute):
            return play(execute)

        for execute in (with_tasks, with_threads):
            self.assertEqual(play(execute).result, 6)
            self.assertEqual(asyncio.run(in_an_async_test(execute)).result, 6)

    def test_what_ends_a_test_passes_through(self):
        with self.assertRaises(KeyboardInterrupt):
            play(lambda _: step("a", Mock(side_effect=KeyboardInterrupt)), max_attempts=3)

    def test_outside_of_a_play_calls_say_how_to_test(self):
        play(lambda _: sleep(1))
        self.assertIsNone(valstorm.run.id)
        for use in (lambda: step("a", int), valstorm.now, lambda: valstorm.schedule("f", after=1)):
            with self.assertRaisesRegex(RuntimeError, r"^[^\n]*valstorm.testing.play\(\)$"):
                use()


class Failures(unittest.TestCase):
    def fails(self, execute, text, **options):
        with self.assertRaisesRegex(PlayFailed, text):
            play(execute, **options)

    def test_a_replay_that_goes_another_way(self):
        clock = itertools.count()

        def after_a_change(then):
            def execute(_):
                done = []
                step("a", lambda: done.append(1))
                return then(done)
            return execute

        self.fails(lambda _: step("at %d" % next(clock), int), "comes to step")
        self.fails(lambda _: step("a", str, next(clock)), 'argument 1 of step "a"')
        self.fails(lambda _: [wait_for("a", timeout=1, name=str(next(clock)))], "ReplayDiffers: the run had wait_for")
        self.fails(after_a_change(len), "returns 1, and after a replay it returns 0")
        self.fails(after_a_change(lambda done: done and step("b", int)), 'step "b", and after a replay it returns')
        self.fails(after_a_change(lambda done: done or sleep(1)), "after a replay it comes to sleep")
        self.fails(after_a_change(lambda done: step("b", str, done[0])), "after a replay it raises IndexError")

    def test_a_change_that_leads_to_a_wait_is_found(self):
        def execute(_):
            done = []
            step("a", lambda: done.append(1))
            call("mail", {"count": len(done)})

        self.fails(execute, "after a replay", results={"mail": None})

    def test_a_run_that_cannot_end(self):
        self.fails(lambda _: wait_for("go"), "forever for the signal go", signals=["og"])
        self.fails(lambda _: call("mail"), 'results={"mail"')
        self.fails(Mock(side_effect=valstorm.Snooze()), "snoozed 1000 times")


class Files(unittest.TestCase):
    def save(self, code, encoding="utf-8"):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        path = Path(folder.name, "jobs", "report.py")
        path.parent.mkdir()
        Path(folder.name, "belfry.toml").touch()
        Path(folder.name, "played_helper.py").write_text("WORD = 'helper'")
        path.write_bytes(code.replace("\n", "\r\n").encode(encoding))
        return path

    def test_a_file_is_read_as_editors_save_it_and_finds_its_helpers(self):
        code = "import valstorm, played_helper\ndef execute(_): return 'é', played_helper.WORD, valstorm.run.function\n"
        code = '# /// script\n# [tool.belfry]\n# include = ["played_helper"]\n# ///\n' + code
        before = list(sys.path)
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            self.assertEqual(play(self.save(code, encoding)).result, ["é", "helper", "report"])
        self.assertEqual(sys.path, before)

    def test_a_file_loses_its_globals_in_a_replay(self):
        code = "import valstorm\nseen = []\ndef execute(_):\n valstorm.step('a', seen.append, 1)\n return seen\n"
        with self.assertRaisesRegex(PlayFailed, r"returns \[1\], and after a replay it returns \[\]"):
            play(str(self.save(code)))

    def test_a_file_without_execute_or_with_steps_outside_of_it(self):
        with self.assertRaisesRegex(TypeError, "has no execute"):
            play(self.save(""))
        with self.assertRaisesRegex(RuntimeError, "belong inside execute"):
            play(self.save("import valstorm\nvalstorm.sleep(1)"))
