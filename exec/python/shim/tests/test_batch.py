import unittest

import valstorm
from valstorm.client import Client
from valstorm.testing import FakeClient, inline, play


def execute(current_user):
    with valstorm.batch() as batch:
        scheduled = [valstorm.schedule("mail", name=name, after="1h") for name in "ab"]
        valstorm.sleep("1m")
        for name in "cd":
            Client().schedule(name, after="1h")
    return batch.stored, len({item.id for item in scheduled})


@valstorm.task
def double(number: int) -> int:
    return 2 * number


@valstorm.task
def schedules() -> str:
    return double.schedule(1).id


class Batches(unittest.TestCase):
    def test_a_play_has_each_item_once(self):
        played = play(execute)

        self.assertEqual(played.result, [4, 2])
        self.assertEqual([item.name for item in played.scheduled], list("abcd"))

    def test_inline_tasks_run_at_once_and_outside_of_the_block(self):
        with inline() as tasks, valstorm.batch() as batch:
            schedules.enqueue()
            self.assertEqual([job.status for job in tasks.jobs], ["Completed"] * 2)

        self.assertEqual(batch.stored, 0)

    def test_a_fake_client_records_at_once(self):
        client = FakeClient()
        with valstorm.batch():
            client.enqueue("mail")
            self.assertEqual(len(client.enqueued), 1)

    def test_a_batch_serves_one_block(self):
        with valstorm.batch() as batch:
            pass

        self.assertRaisesRegex(RuntimeError, "used before", batch.__enter__)
