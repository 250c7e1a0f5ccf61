import io
import json
import unittest

from shop import double, length, pay, report

from valstorm.client import BelfryError, Client


class Cases(unittest.TestCase):
    def test_a_handle_reads_the_result_and_the_files(self) -> None:
        handle = report.enqueue("text")
        self.assertEqual(handle.result(timeout=120), "text")

        client = Client()
        (file,) = client.run.files(client.item.get(handle.id)["run"])["files"]
        self.assertEqual(client.ask("run.read_file", file=file["belfry_file"])["data"], "dGV4dA==")

    def test_it_replaces_and_cancels(self) -> None:
        later = report.using(after="1h", key="report", again="replace")
        first = later.enqueue("first")
        second = later.enqueue("second")

        self.assertEqual(first.status(), "Canceled")
        self.assertTrue(second.cancel())

    def test_django_reads_the_result(self) -> None:
        result = double.enqueue(21)
        Client().wait(result.id, timeout=120)

        result.refresh()

        self.assertEqual(result.return_value, 42)

    def test_it_sends_and_reads_large_values(self) -> None:
        numbers = list(range(100_000))
        result = length.enqueue(numbers)
        self.assertEqual(result.args, [numbers])

        item = Client().wait(result.id, timeout=120)
        self.assertEqual(item["result"], len(numbers))

        file = io.BytesIO()
        Client().download(item["data"]["numbers"], file)
        self.assertEqual(json.loads(file.getvalue()), numbers)

        with self.assertRaisesRegex(BelfryError, "no file of the functions of this token"):
            double.enqueue(item["data"]["numbers"])

    def test_another_task_is_refused(self) -> None:
        with self.assertRaisesRegex(BelfryError, "only for the functions"):
            pay.enqueue()
