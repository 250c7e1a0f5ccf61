import builtins
import io
import json
import tempfile
import unittest
from contextlib import redirect_stderr
from pathlib import Path

import valstorm
from valstorm.testing import inline, play


class Declined(ValueError):
    pass


def tries_of(error, in_step=False, max_attempts=3, **settings):
    """Returns how often code that raises has run, and its warnings."""
    journal = []

    def work(current_user=None):
        journal.append(1)
        raise error

    with redirect_stderr(io.StringIO()) as output:
        play((lambda _: valstorm.step("work", work)) if in_step else work, max_attempts=max_attempts, **settings)
    return len(journal), output.getvalue()


class RetryClasses(unittest.TestCase):
    def test_which_exceptions_are_retried(self):
        for error, settings, want in [
            (ConnectionError(), {"retry_on": [OSError]}, 3),
            (KeyError(), {"retry_on": OSError}, 1),
            (SystemExit(1), {"retry_on": OSError}, 1),
            (KeyError(), {"retry_on": []}, 3),
            (KeyError(), {"no_retry_on": [OSError]}, 3),
            (Declined(), {"retry_on": [ValueError], "no_retry_on": [Declined]}, 1),
            (Declined(), {"no_retry_on": ["Declined"]}, 1),
            (KeyError(), {"no_retry_on": ["Declined"]}, 3),
            (type("Declined", (Exception,), {"__module__": "other"})(), {"no_retry_on": [Declined]}, 3),
            (json.JSONDecodeError("", "", 0), {"retry_on": ["json.JSONDecodeError"]}, 3),
            (ConnectionError(), {"retry_on": ["IOError"]}, 3),
            (valstorm.Retry(), {"retry_on": [OSError], "no_retry_on": [Exception]}, 3),
        ]:
            for in_step in (False, True):
                with self.subTest(error=error, settings=settings, in_step=in_step):
                    tries, output = tries_of(error, in_step, **settings)
                    self.assertEqual(tries, want)
                    self.assertRegex(output, r"\AWARNING belfry: not retried: .*\n\Z" if want == 1 else r"\A\Z")

    def test_fail_wins(self):
        self.assertEqual(tries_of(valstorm.Fail(), retry_on=[Exception]), (1, ""))

    @unittest.skipUnless(hasattr(builtins, "ExceptionGroup"), "needs Python 3.11")
    def test_a_group_is_retried_if_each_part_would_be(self):
        group = builtins.ExceptionGroup("", [OSError(), builtins.ExceptionGroup("", [KeyError()])])
        self.assertEqual(tries_of(group, retry_on=[OSError, KeyError])[0], 3)
        self.assertEqual(tries_of(group, retry_on=[OSError])[0], 1)
        self.assertEqual(tries_of(group, retry_on=[Exception], no_retry_on=[KeyError])[0], 1)

    def test_mistakes_get_a_warning(self):
        for name in ("KeyErorr", "json.Erorr", "json.loads", "this.Error"):
            tries, output = tries_of(KeyError(), no_retry_on=[name])
            self.assertEqual(tries, 3)
            self.assertIn("no_retry_on has %s, which is no exception class" % name, output)

        self.assertIn("raise max_attempts", tries_of(KeyError(), max_attempts=1, retry_on=[KeyError])[1])

    def test_the_decorator_refuses_other_values(self):
        for value in (int, [KeyError()], lambda error: True, [valstorm.TimedOut]):
            self.assertRaisesRegex(TypeError, "retry_on", valstorm.task(retry_on=value), lambda: None)

    def test_an_items_own_retry_keeps_the_lists_of_its_task(self):
        @valstorm.task(no_retry_on=Declined)
        def charge() -> None:
            raise (KeyError if valstorm.run.attempt == 1 else Declined)(valstorm.run.attempt)

        with inline(check=False) as tasks, redirect_stderr(io.StringIO()):
            charge.using(retry={"max_attempts": 5}).enqueue()
        self.assertEqual(repr(tasks.jobs[0].error), "Declined(2)")

    def test_a_task_keeps_its_lists_as_a_step(self):
        def charge() -> None:
            raise Declined(valstorm.run.attempt)

        async def acharge() -> None:
            charge()

        for task in map(valstorm.task(no_retry_on=Declined), (charge, acharge)):
            with redirect_stderr(io.StringIO()):
                played = play(lambda _: task.step(), max_attempts=3)
            self.assertEqual(played.error.__cause__.args, (1,))

    def test_play_reads_the_block_of_a_file(self):
        with tempfile.TemporaryDirectory() as folder, redirect_stderr(io.StringIO()):
            file = Path(folder, "charge.py")
            file.write_text(
                '# /// script\n# [tool.belfry]\n# retry_on = ["OSError"]\n# ///\n'
                "from valstorm import run\ndef execute(user): raise KeyError(run.attempt)\n")
            self.assertEqual(play(file, max_attempts=3).error.args, (1,))
