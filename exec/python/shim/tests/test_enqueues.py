"""A replay does not enqueue again."""

import asyncio
import pickle
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import patch

import valstorm
from belfry_shim.reset.spawned import _CurrentRun
from valstorm import FileError, aio, batch, run, sleep, step
from valstorm.client import AsyncClient, Client
from valstorm.testing import PlayFailed, inline, play

ENQUEUES = "valstorm._replay.enqueues."


@valstorm.task
def welcome(name: str) -> None:
    pass


@valstorm.task
def onboard(in_transaction: bool) -> list[str]:
    task = welcome.using(transaction=object()) if in_transaction else welcome
    first = step("remember", str, (handle := task.enqueue("ann")).id)
    sleep(1)
    welcome.enqueue("bob")
    return [first, handle.id]


def mail(to):
    return Client().enqueue("mail", to=to)


def mailed(execute, **options):
    played = play(execute, **options)
    played.result
    return [item.data["to"] for item in played.scheduled]


class Replays(unittest.TestCase):
    def test_a_run_may_spawn_a_process_after_an_enqueue(self):
        self.assertEqual(mailed(lambda _: [mail("ann"), len(pickle.dumps(_CurrentRun()))]), ["ann"])

    def test_a_replay_gets_the_first_item(self):
        def execute(_):
            items.append(mail("ann"))
            sleep(1)
            sleep(1)

        items = []
        self.assertEqual(mailed(execute), ["ann"])
        self.assertEqual(len({(item["id"], item["run_date_time"]) for item in items}), 1)

    def test_equal_enqueues_stay_apart(self):
        def execute(_):
            for _ in range(2):
                mail("ann")
                mail("ann")
                sleep(1)
            mail("ann")

        self.assertEqual(mailed(execute), ["ann"] * 5)

    def test_new_work_in_a_replay_is_enqueued(self):
        def execute(_):
            for to in ("bob", "ann") if run.attempt > 1 else ("ann",):
                mail(to)
            sleep(1)
            sleep(1)

        self.assertEqual(mailed(execute), ["ann", "bob"])

    def test_a_retry_without_steps_enqueues_again(self):
        def execute(_):
            mail("ann")
            if run.attempt == 1:
                raise ValueError

        self.assertEqual(mailed(execute, max_attempts=2), ["ann", "ann"])

    def test_a_retry_of_a_step_repeats_only_its_own_enqueue(self):
        def flaky():
            mail("inside")
            if run.attempt == 1:
                raise ValueError

        self.assertEqual(mailed(lambda _: [mail("ann"), step("a", flaky)][1], max_attempts=2), ["ann", *["inside"] * 2])

    def test_tasks_and_threads(self):
        async def greet(to):
            await AsyncClient().enqueue("mail", to=to)
            await aio.step(to, str)
            await AsyncClient().enqueue("mail", to=to)

        async def execute(_):
            with ThreadPoolExecutor() as pool:
                list(pool.map(mail, "cd"))
            await asyncio.gather(*map(greet, "ab"))
            await aio.sleep(1)

        self.assertEqual(sorted(mailed(execute)), list("aabbcd"))

    def test_typed_tasks_and_the_outbox(self):
        for in_transaction in (False, True):
            with self.subTest(in_transaction), inline() as tasks:
                first, replayed = onboard.enqueue(in_transaction).result()
                self.assertEqual(first, replayed)
                self.assertEqual([job.data["name"] for job in tasks.jobs[1:]], ["ann", "bob"])


class Limits(unittest.TestCase):
    def setUp(self):
        room = patch("valstorm._replay.choices.BYTES_MAX", 4000)
        room.start()
        self.addCleanup(room.stop)

    def mail_all(self, _):
        with batch():
            for number in range(100):
                mail(number)
        sleep(1)
        mail("last")

    def test_a_file_takes_what_the_journal_cannot(self):
        self.assertEqual(mailed(self.mail_all), [*range(100), "last"])

    def test_a_replay_that_cannot_tell_fails(self):
        refusal = FileError("no room", "too_large")
        for limit in (
            patch(ENQUEUES + "WAITING_MAX", 10),
            patch(ENQUEUES + "_files.attach", side_effect=refusal),
            patch(ENQUEUES + "_files.open", side_effect=refusal),
        ):
            with limit, self.assertRaisesRegex(PlayFailed, "more outside of steps than it can remember"):
                play(self.mail_all)

    def test_a_run_that_is_never_replayed_has_no_limit(self):
        def execute(_):
            for number in range(100):
                mail(number)
                step("count", str)

        with patch("valstorm.testing._worker.Worker._stops", lambda *_: False):
            self.assertEqual(mailed(execute), list(range(100)))
