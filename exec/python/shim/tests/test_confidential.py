"""Confidential arguments, as far as the sender and the worker know of them."""

import unittest
from unittest import mock

import valstorm
from valstorm._replay import inputs
from valstorm._replay.enqueues import Enqueues
from valstorm._tasks import large
from valstorm.client._entity import _finish
from valstorm.client._error import BelfryError
from valstorm.testing import inline, play

LARGE = "x" * (300 << 10)


@valstorm.task(confidential=["code"])
def reset(email: str, code: str) -> str:
    return code


class Declarations(unittest.TestCase):
    def test_a_wrong_name_is_refused(self):
        with self.assertRaisesRegex(TypeError, "'cod', which is no parameter: use email, code"):
            valstorm.task(confidential=["cod"])(reset._definition.function).enqueue("ann", "493817")
        with self.assertRaisesRegex(TypeError, "give a list of names"):
            valstorm.task(confidential="code")(reset._definition.function)

    def test_the_sender_names_them_to_the_leader(self):
        with mock.patch("valstorm._tasks.task.send") as send:
            send.return_value.id = "sci_" + "0" * 26
            reset.enqueue("ann", "493817")
        data = send.call_args.args[0].fields["data"]
        self.assertEqual(data, {"email": "ann", "code": "493817", "_confidential": ["code"]})

    def test_the_tests_of_users_see_only_the_arguments(self):
        @valstorm.task
        def caller() -> None:
            reset.using(name="later").schedule("ann", "493817")
            reset.call("ann", "493817")

        data = {"email": "ann", "code": "493817"}
        played = play(caller, results={reset.name: lambda email, code: code})
        self.assertEqual((played.calls, played.scheduled[0].data), ([(reset.name, data)], data))

        with inline() as queue:
            self.assertEqual(reset.enqueue("ann", "493817").result(), "493817")
            self.assertEqual(queue.jobs[0].data, data)


class Uploads(unittest.TestCase):
    def move(self, data):
        async def enqueue(request):
            self.sent += request.body
            return {"belfry_file": "fil_upload_1", "confidential": {"reset": ["in_toml"]}}

        self.sent = b""
        return _finish(large._with_references(mock.Mock(enqueue=enqueue), "reset", data))

    def test_other_arguments_move(self):
        data = self.move({"sheet": LARGE, "in_toml": LARGE[:70 << 10]})
        self.assertEqual((type(data["sheet"]), type(data["in_toml"])), (dict, str))

    def test_a_large_confidential_argument_is_refused_before_its_upload(self):
        for data in ({"in_toml": LARGE}, {"code": LARGE, "_confidential": ["code"]}):
            with self.assertRaisesRegex(BelfryError, "cannot store confidential arguments as files"):
                self.move(data)
            self.assertLess(len(self.sent), 1000)


class Checksums(unittest.TestCase):
    def of_run_with(self, code, email="ann"):
        self.addCleanup(setattr, valstorm.run, "_spec", {})
        valstorm.run._spec = {"data_secrets": [{"name": "code", "value": str(code)}]}

        content = ("[%r, %r]" % (email, code)).encode()
        return inputs.fingerprint({"email": email, "code": code}), Enqueues([]).next_key("main", content)

    def test_they_tell_nothing_about_the_value(self):
        self.assertEqual(self.of_run_with("493817"), self.of_run_with("100200"))
        self.assertEqual(self.of_run_with(493817), self.of_run_with(100200))

        for one, other in zip(self.of_run_with("493817"), self.of_run_with("493817", "bob")):
            self.assertNotEqual(one, other)
