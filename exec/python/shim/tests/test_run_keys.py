import io
import unittest
import uuid
from contextlib import redirect_stderr

import valstorm
from valstorm import run
from valstorm.testing import inline, play


@valstorm.task
def poll(method: str, key: str) -> None:
    getattr(poll.using(key=key, after="1h"), method)(method, key)


@valstorm.task
def work_id() -> str:
    return run.work_id


class OwnKey(unittest.TestCase):
    def test_enqueue_warns_and_schedule_makes_a_successor(self) -> None:
        cases = ("enqueue", "own", 1, 1), ("enqueue", "new", 2, 0), ("schedule", "own", 2, 0)
        for method, key, jobs, warnings in cases:
            with self.subTest(method=method, key=key):
                with redirect_stderr(io.StringIO()) as output, inline() as tasks:
                    poll.using(key="own").enqueue(method, key)

                self.assertEqual(len(tasks.jobs), jobs)
                self.assertEqual(output.getvalue().count("use valstorm.schedule"), warnings)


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

    def test_it_raises_with_an_older_node(self) -> None:
        def execute(current_user: object) -> str:
            del getattr(run, "_spec")["work_id"]
            return run.work_id

        self.assertIn("upgrade all nodes", str(play(execute).error))
        self.assertIsNone(run.work_id)
