"""Runs whose attempts meet different releases of their code."""

import asyncio
import itertools
import json
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from belfry_shim.code.kinds import Declined
from belfry_shim.code.versions import check_patches
from valstorm import aio, patched, run, sleep, step, task
from valstorm.testing import PlayFailed, play
from valstorm.testing._leader import Leader


def beside_another_version():
    spec = Leader.spec
    return mock.patch.object(Leader, "spec", lambda leader: {**spec(leader), "app_digest": "a", "other_versions": [{}]})


class Releases(unittest.TestCase):
    def deploy(self, *releases, flaky=()):
        """Each wait and each failure leads to the next release. A flaky step fails once. Returns the effects."""
        self.effects = []
        self.flaky = set(flaky)
        play(lambda _: releases[min(run.attempt, len(releases)) - 1](), max_attempts=3).result
        return " ".join(self.effects)

    def effect(self, name):
        if name in self.flaky:
            self.flaky.remove(name)
            raise OSError(name)
        self.effects.append(name)

    def do(self, words):
        """A dot waits, "a&b" runs steps in threads, and "p?a,b:c" is a patch with its two branches."""
        for word in words:
            if "?" in word:
                name, branches = word.split("?")
                new, _, old = branches.partition(":")
                self.do(filter(None, (new if patched(name) else old).split(",")))
            elif "&" in word:
                with ThreadPoolExecutor(1) as pool:
                    list(pool.map(lambda name: step(name, self.effect, name), word.split("&")))
            elif word == ".":
                sleep(1)
            else:
                step(word, self.effect, word)

    def story(self, text, flaky=""):
        releases = [lambda code=code: self.do(code.split()) for code in text.split("|")]
        return self.deploy(*releases, flaky=flaky.split())

    def test_runs_that_finish(self):
        for name, story, flaky, effects in (
            ("a new run", "a p?x . b", "", "a x b"),
            ("before the wait", "a . b | a p?x . b", "", "a b"),
            ("after the wait", "a . b . | a . p?x b .", "", "a x b"),
            ("two in a row", "p?x . b | q?y p?x r?z . b", "", "x b"),
            ("two without steps between them", "p? q?y . p?x", "", "y x"),
            ("one name in two places", "a . b . | p?x a . p?y:b .", "", "a b"),
            ("before a step that is retried", "a b . | a p?x b .", "b", "a x b"),
            ("before steps of threads", "a&b | p?x&y:a&b .", "b", "a b"),
            ("after steps of threads", "a&b c | a&b p?x c .", "c", "a b x c"),
            ("removed", "p?x:a . b . | x . b .", "", "x b"),
            ("removed while its step is retried", "p?x:a . b | x . b | p?x:a . b", "x", "x b"),
            ("removed after steps of threads", "p?x&y:a&b | x&y c . | p?x&y:a&b c .", "y", "x y c"),
            ("added a release too late", "a x . b | a p?x . b", "", "a x b"),
            ("likewise, in two places", "x . y | p?x . p?y", "", "x y"),
            ("likewise, at the end", "a x . y | a p?x,.,y", "", "a x y"),
            ("likewise, for a replaced step", "a x . b | a p?x:y . b", "", "a x b"),
            ("likewise, for a removed step", "a . b | a p?:y . b", "", "a b"),
            ("likewise, twice", "x a . b | p?x:y a q?:z . b", "", "x a b"),
            ("likewise, beside a patch that the run has passed", "x . b | q?z p?x:y . q?z b", "", "x b"),
            ("likewise, in the second of two places", "x a y . b | p?x a p?y:z . b", "", "x a y b"),
            ("likewise, for steps of threads", "x&y . b | p?x&y:c&d . b", "", "x y b"),
            ("rolled back at a wait", "a p?x,y . b | a . b", "", "a x y b"),
            ("rolled back at the next step", "a p?x b . | a b . | a p?x b .", "b", "a x b"),
            ("rolled back after steps of threads", "p?x a&b c | a&b c", "c", "x a b c"),
            ("rolled back at the end", "a p?x,. | a", "", "a x"),
            ("rolled back for its failure", "a p?x b . p?y | a b . | a p?x b . p?y", "x", "a b"),
            ("likewise after threads", "a&b p?x c . | a&b c . | a&b p?x c .", "x", "a b c"),
            ("a moved step is rolled back", "p?b a . p?:b | a . b", "", "b a"),
            ("steps of threads are rolled back", "p?x&y . b | . b", "", "x y b"),
        ):
            with self.subTest(name):
                self.assertEqual(self.story(story, flaky), effects)

    def test_old_code_runs_no_step_that_a_patch_may_have_replaced(self):
        for story, flaky, effects in (
            ("p?x:a . | a .", "", ["x"]),
            ("p?x:a b | a b", "b", ["x"]),
            ("p?x,y b | b", "y", ["x"]),
            ("p?x&y:a&b . | a&b .", "", ["x", "y"]),
            ("p?x&y:a | a", "y", ["x"]),
            ("q? a b | q? p?x:a b | q? a b", "a b", ["x"]),
        ):
            with self.subTest(story):
                with self.assertRaisesRegex(PlayFailed, 'ReplayDiffers.*has the patch "p"'):
                    self.story(story, flaky)
                self.assertEqual(self.effects, effects)

    def test_a_known_patch_excuses_no_other_change(self):
        for story in ("p?x a . | p?x .", "a b . | p?x a ."):
            with self.assertRaisesRegex(PlayFailed, "ReplayDiffers"):
                self.story(story)

    def test_a_loop_survives_each_order_of_two_releases(self):
        old = "a . b . c ."
        new = "p?x a . p?y b . p?z c ."
        for order in itertools.product((old, new), repeat=5):
            for flaky in ("", "a", "b", "x", "y"):
                with self.subTest(order=order, flaky=flaky):
                    effects = self.story("|".join(order), flaky).split()
                    self.assertEqual([name for name in effects if name in "abc"], list("abc"))
                    self.assertEqual(len(effects), len(set(effects)))

    def test_tasks_share_one_answer(self):
        async def ship(order, has_patch):
            name = "new" if has_patch and await aio.patched("p") else "old"
            await aio.step(name + order, self.effect, name + order)

        async def execute(has_patch=True):
            await asyncio.gather(ship("1", has_patch), ship("2", has_patch))
            await aio.sleep(1)

        self.assertEqual(self.deploy(lambda: execute(False), execute, flaky=["old2"]), "old1 old2")
        self.assertEqual(self.deploy(execute, flaky=["new2"]), "new1 new2")

    def test_an_attempt_that_differs_stores_no_answer(self):
        with mock.patch.object(Leader, "store_choices", autospec=True, side_effect=Leader.store_choices) as store:
            with self.assertRaisesRegex(PlayFailed, "ReplayDiffers"):
                self.story("a . | p?x:b .")

        stored = [json.loads(call.args[2]) for call in store.call_args_list]
        self.assertEqual(stored, [{"patch p": {"trial": True}}, {"patch p": {"trial": False}}])
        self.assertEqual(self.effects, ["a"])

    def test_a_trial_runs_no_step_in_place_of_a_stored_one(self):
        with self.assertRaisesRegex(PlayFailed, "ReplayDiffers"):
            self.story("a . | p?x&y:b .")
        self.assertEqual(self.effects, ["a"])

    def declined_by(self, story, own, others):
        """Each release has its position as its digest. Returns the versions that the last attempt would rule out."""
        specs = []
        real = Leader.spec

        def spec(leader):
            specs.append(real(leader))
            return {**specs[-1], "app_digest": str(specs[-1]["attempt"] - 1)}

        with mock.patch.object(Leader, "spec", spec):
            self.story(story)

        try:
            check_patches({**specs[-1], "app_digest": own, "other_versions": [{"id": other} for other in others]})
        except Declined as declined:
            return "".join(declined.outcome["unfit_versions"])
        return ""

    def test_a_run_stays_with_the_release_that_has_taken_its_last_patch(self):
        for name, story, own, others, unfit in (
            ("another release declines", "p?x . p?y", "a", "0b", "ab"),
            ("that release takes it", "p?x . p?y", "0", "ab", ""),
            ("that release is gone", "p?x . p?y", "a", "b", ""),
            ("a later patch", "p?x . . | p?x . q?y .", "0", "1", "0"),
            ("a false answer", "a . . | p?x a . .", "a", "01", ""),
        ):
            with self.subTest(name):
                self.assertEqual(self.declined_by(story, own, others), unfit)

    def test_old_code_does_not_take_a_step_of_the_patch_for_its_own(self):
        def signup(has_patch, *mails):
            if has_patch:
                patched("terms")
            for mail in mails:
                step("mail", self.effect, mail)
            sleep(1)

        with self.assertRaisesRegex(PlayFailed, 'ReplayDiffers.*argument 1.*has the patch "terms"'):
            self.deploy(lambda: signup(True, "terms", "welcome"), lambda: signup(False, "welcome"))
        self.assertEqual(self.deploy(lambda: signup(True, "terms"), lambda: signup(False, "terms")), "terms")

        def invite():
            sleep(1)
            step("mail", self.effect, "welcome")

        with self.assertRaisesRegex(PlayFailed, 'ReplayDiffers.*argument 1.*has the patch "terms"'):
            self.deploy(lambda: signup(True, "terms"), invite)

        def greet(language):
            step("mail", self.effect, language)
            sleep(1)

        with self.subTest("a name that the run has used once is unambiguous"):
            self.assertEqual(self.deploy(lambda: [patched("terms"), greet("en")], lambda: greet("de")), "en")

    def test_a_result_of_another_type_is_left_to_another_version(self):
        def quote() -> int:
            return 1

        with mock.patch("valstorm._tasks.definition.registered", []):
            typed = task(quote)

        def execute(_):
            typed.call()

        results = {typed.name: "high"}
        self.assertIsInstance(play(execute, results=results).error, TypeError)
        with beside_another_version(), self.assertRaisesRegex(PlayFailed, "ReplayDiffers.*quote: result"):
            play(execute, results=results)

    def test_a_rerun_has_passed_what_precedes_its_kept_calls(self):
        def execute(_):
            getattr(run, "_spec")["keeps_calls"] = True
            return patched("p")

        self.assertIs(play(execute).result, False)

    def test_within_a_step(self):
        self.assertIs(play(lambda _: step("a", patched, "p")).result, True)
