import io
import unittest
import uuid
from contextlib import redirect_stderr
from typing import Any

import valstorm
from valstorm import run
from valstorm.client import BelfryError, Client
from valstorm.testing import inline, play


@valstorm.task
def poll(method: str, key: str, again: Any) -> None:
    getattr(poll.using(key=key, after="1h", again=again), method)(method, key, again)


@valstorm.task
def work_id() -> str:
    return run.work_id


class OwnKey(unittest.TestCase):
    def test_enqueue_raises_unless_again_keeps_the_run_and_schedule_makes_a_successor(self) -> None:
        for method, key, again, statuses in (
            ("enqueue", "own", None, ["Failed"]),
            ("enqueue", "own", "refuse", ["Failed"]),
            ("enqueue", "own", "replace", ["Failed"]),
            ("enqueue", "own", "keep", ["Completed"]),
            ("enqueue", "own", "follow", ["Completed", "Queued"]),
            ("enqueue", "new", None, ["Completed", "Queued"]),
            ("schedule", "own", None, ["Completed", "Queued"]),
        ):
            with self.subTest(method=method, key=key, again=again):
                with inline(check=False) as tasks:
                    poll.using(key="own").enqueue(method, key, again)

                self.assertEqual([job.status for job in tasks.jobs], statuses)

    def test_follow_replaces_a_job_that_has_not_begun(self) -> None:
        with inline(eager=False) as tasks:
            for _ in range(2):
                work_id.using(key="k", again="follow").enqueue()

        self.assertEqual([job.status for job in tasks.jobs], ["Canceled", "Queued"])

    def test_the_key_of_another_task_is_refused_or_gives_a_warning(self) -> None:
        with inline(eager=False), redirect_stderr(io.StringIO()) as printed:
            poll.using(key="k").enqueue("enqueue", "new", None)
            self.assertRaises(BelfryError, work_id.using(key="k", again="follow").enqueue)
            work_id.using(key="k", again="keep").enqueue()

        self.assertRegex(printed.getvalue(), "poll.*work_id")

    def test_a_uuid_counts_as_its_text(self) -> None:
        key = uuid.UUID(int=1)
        played = play(lambda _: work_id.using(key=key).enqueue(), key=str(key))

        self.assertIn("has the key", str(played.error))

    def test_each_way_to_enqueue_names_the_remedies(self) -> None:
        def in_batch(current_user: object) -> None:
            with valstorm.batch():
                Client().schedule("poll", key="own")

        item = {"name": "poll", "function": "poll", "after": "1h", "key": "own"}
        for code in (
            in_batch,
            lambda _: Client().schedule("poll", key="own", again="replace"),
            lambda _: Client().item.create_many(items=[item]),
            lambda _: Client().function.run("poll", key="own"),
            lambda _: poll.using(key="own", transaction=object()).enqueue("enqueue", "own", None),
        ):
            self.assertRegex(str(play(code, key="own").error), 'valstorm.schedule.*again="keep"')

    def test_a_replay_passes_what_an_earlier_attempt_has_passed(self) -> None:
        def execute(current_user: object) -> str:
            Client().schedule("poll", key="own", again="keep" if run.attempt == 1 else None)
            valstorm.sleep(1)
            return "woken"

        self.assertEqual(play(execute, key="own").result, "woken")


class WorkID(unittest.TestCase):
    def test_replays_share_it(self) -> None:
        seen = set()

        def execute(current_user: object) -> None:
            seen.add(uuid.UUID(run.work_id))
            valstorm.sleep(1)

        play(execute)
        play(execute)
        self.assertEqual(len(seen), 2)

    def test_play_takes_it(self) -> None:
        self.assertEqual(play(work_id, work_id="w").result, "w")

    def test_each_inline_job_has_its_own(self) -> None:
        with inline():
            self.assertNotEqual(work_id.enqueue().result(), work_id.enqueue().result())

    def test_it_is_none_outside_a_run(self) -> None:
        self.assertIsNone(run.work_id)
