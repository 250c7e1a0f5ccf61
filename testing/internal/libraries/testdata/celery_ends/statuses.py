"""What an operator sees of retries, chords and successors, and what a rerun does. celery_ends_test.go runs it."""

import unittest
from pathlib import Path
from tempfile import TemporaryDirectory
from uuid import uuid4

import shop
from celery import chord, group
from celery.backends.filesystem import FilesystemBackend
from celery.exceptions import ChordError, TaskError
from checks import DAY, PATIENCE, belfry, get, has_redis, item_of, notes, settle, until
from shop import app, echo, fetch, join
from valstorm.celery._revoke import forget_markers, has_marker

STAND_IN = "belfry.unsent.shop"


def vendor():
    return "vendor-%s" % uuid4()


def repair(name):
    Path(name).write_text("ok")


def ended(result):
    until(lambda: belfry.item.count(key=result.id + "/*")["count"])
    return belfry.run.get(belfry.wait(item_of(result), PATIENCE)["run"])


def rerun(run, **options):
    return belfry.wait(belfry.run.retry(run["id"], **options), PATIENCE)


def needs_attention(run):
    listed = belfry.each("run.list", unresolved=True, function=run["function"]["name"])
    return run["id"] in [each["id"] for each in listed]


def succeeds(result):
    """get() would raise the failure that the backend still has."""
    until(lambda: app.backend.get_task_meta(result.id, cache=False)["status"] == "SUCCESS")
    return app.backend.get_task_meta(result.id, cache=False)["result"]


class Retries(unittest.TestCase):
    def test_the_error_after_the_last_one_has_no_arguments(self):
        result = shop.exhausted.delay("private")
        self.assertEqual(ended(result)["error"]["message"], "Can't retry shop.exhausted[%s]" % result.id)

    def test_a_retry_has_its_error_and_its_count(self):
        item = item_of(shop.notify.delay())

        for attempt in (1, 2):
            until(lambda: belfry.item.get(item["id"]).get("run"))
            run_id = belfry.item.get(item["id"])["run"]
            until(lambda: (belfry.run.get(run_id)["attempt"], belfry.run.get(run_id)["status"]) == (attempt, "Queued"))

            [run] = belfry.each("run.list", item=item["id"])
            self.assertEqual("%(type)s: %(message)s" % run["error"], "ConnectionError: the partner is down")
            self.assertIn("shop.py", run["error"]["traceback"])
            self.assertEqual({"held", "has_steps"} & run.keys(), set())
            belfry.run.skip(run_id, retry=True)


class Successors(unittest.TestCase):
    def fire(self, how, name):
        data = {"how": how, "vendor": name}
        trigger = belfry.trigger.create(name=how, cron_schedule="0 0 29 2 *", function="shop.hand_on", data=data)
        run = belfry.wait(belfry.trigger.run(trigger["id"]), PATIENCE)

        self.assertEqual(run["status"], "Completed")
        self.assertEqual(belfry.item.get(run["successor"])["scheduled_by"], run["id"])
        return trigger["id"]

    def outcome(self, trigger):
        until(lambda: belfry.trigger.get(trigger)["last_run"]["status"] != "Processing")
        return belfry.trigger.get(trigger)["last_run"]["status"]

    def test_the_schedule_ends_as_the_successors_do(self):
        working = vendor()
        repair(working)

        ways = ("queue", "task", "chain", "group")
        fired = {(how, want): self.fire(how, name) for how in ways
                 for want, name in (("Failed", vendor()), ("Completed", working))}
        for (how, want), trigger in fired.items():
            self.assertEqual(self.outcome(trigger), want, how)

    def test_a_caller_gets_the_result_of_the_last_successor(self):
        name = vendor()
        repair(name)
        self.assertEqual(get(shop.calls_hand_on.delay(name)), ["ok", "ok", "ok", [1, "ok"]])

    def test_a_cancel_stops_the_members_and_ends_the_work(self):
        members = [app.AsyncResult(str(uuid4())) for _ in range(2)]
        run = ended(shop.hand_on_to_gates.delay(members[0].id, members[1].id))
        until(lambda: notes(members[0]))

        belfry.run.cancel(run["id"])
        self.assertEqual([item_of(member)["status"] for member in members], ["Canceled", "Canceled"])
        until(lambda: belfry.run.get(run["id"])["outcome"]["status"] != "Processing")

    def test_a_bulk_rerun_of_the_schedule_takes_the_members_of_its_chord(self):
        name = vendor()
        trigger = self.fire("group", name)
        self.assertEqual(self.outcome(trigger), "Failed")
        until(lambda: belfry.run.retry_many(trigger=trigger, dry_run=True).get("note"))  # the member has ended too

        repair(name)
        self.assertEqual(belfry.run.retry_many(trigger=trigger)["retried"], 1)
        until(lambda: belfry.trigger.get(trigger)["last_run"]["status"] == "Completed")


class IgnoredResults(unittest.TestCase):
    def test_a_message_leaves_none(self):
        for result in (
            shop.private.delay("link"), app.send_task("shop.private", ["link"]),
            echo.apply_async(["link"], ignore_result=True),
        ):
            run = ended(result)
            self.assertEqual((run["status"], run.get("result")), ("Completed", None))

    def test_the_next_link_and_a_caller_get_it(self):
        self.assertEqual(get(app.AsyncResult((shop.private.s("link") | echo.s())().id)), "link")
        self.assertEqual(get(shop.calls_private.delay("link")), ["link", "link"])


class Chords(unittest.TestCase):
    def failure_of(self, joined):
        self.assertRaises(ChordError, get, app.AsyncResult(joined.id))
        return self.stand_in_of(joined.parent.id)

    def stand_in_of(self, group_id):
        key = group_id + "/chord"
        until(lambda: belfry.item.count(key=key, status="Failed")["count"])
        return belfry.run.get(key=key)

    def test_the_last_rerun_of_its_members_runs_the_body_once(self):
        names = [vendor(), vendor()]
        joined = chord([echo.s(1), fetch.s(names[0]), echo.s(names[1]) | fetch.s() | echo.s()], join.s())()
        _, member, chained = joined.parent.results

        failure = self.failure_of(joined)
        self.assertRegex(failure["error"]["message"], "the body shop.join runs once you rerun 2 of its 3 members")

        again = rerun(ended(member))
        self.assertEqual(again["status"], "Failed")
        repair(names[0])
        self.assertEqual(rerun(again)["status"], "Completed")
        self.assertTrue(needs_attention(failure))

        repair(names[1])
        rerun(ended(chained.parent))
        self.assertEqual(succeeds(joined), [1, "ok", "ok"])
        until(lambda: not needs_attention(failure))

        again = belfry.wait(belfry.run.retry(failure["id"], repeat=True), PATIENCE)
        self.assertIn("is sent already", again["error"]["message"])  # a success would hide a failure of the body
        self.assertEqual(notes(joined), ["began"])

    def test_a_member_is_rerun_before_the_others_end(self):
        name = vendor()
        joined = chord([fetch.s(name), shop.gate.s()], join.s())()
        member, slow = joined.parent.results

        failed = ended(member)
        repair(name)
        self.assertEqual(rerun(failed)["status"], "Completed")
        self.assertEqual(notes(joined), [])

        Path(slow.id).touch()
        self.assertEqual(succeeds(joined), ["ok", "open"])

    def test_a_last_member_that_has_retried_is_listed_beside_its_chord(self):
        joined = chord([shop.fetch_twice.s(vendor())], join.s())()
        failure = self.failure_of(joined)

        self.assertTrue(needs_attention(ended(joined.parent.results[0])))
        self.assertTrue(needs_attention(failure))

    def test_a_body_that_is_a_chain(self):
        name = vendor()
        slow = shop.gate.s()
        first = fetch.s(name)
        body = join.s()
        opened, failing, begins = [task.freeze() for task in (slow, first, body)]
        joined = chord([first, slow], body | echo.s())()

        failed = ended(failing)
        Path(opened.id).touch()
        stand_in = self.stand_in_of(failed["data"]["_celery"]["headers"]["group"])
        self.assertEqual(ended(opened)["status"], "Completed")  # on Redis, it has failed the chord
        self.assertRaises(ChordError, get, app.AsyncResult(joined.id))

        repair(name)
        rerun(failed)
        self.assertEqual(succeeds(joined), ["ok", "open"])

        if not has_redis:
            poll = belfry.run.get(belfry.item.get("sci_" + stand_in["id"].partition("_")[2])["scheduled_by"])
            self.assertEqual(rerun(belfry.wait(poll, PATIENCE), repeat=True)["result"]["state"], "IGNORED")
        self.assertEqual(notes(begins), ["began"])

    def test_a_body_that_is_a_group_was_perhaps_never_revoked(self):
        """Only some versions of Celery revoke it, and only the file backend raises when it forgets a missing key."""
        with TemporaryDirectory() as directory:
            files = FilesystemBackend(app=app, url="file://" + directory)
            files.mark_as_revoked("revoked-second")
            self.assertTrue(has_marker(files, "second"))

            forget_markers(files, ["first", "second"])
            self.assertFalse(has_marker(files, "second"))

    def test_a_member_without_a_run_is_not_offered_for_a_rerun(self):
        joined = chord([shop.gate.s(), echo.s().set(countdown=DAY)], join.s())()
        slow, member = joined.parent.results

        belfry.item.cancel(item_of(member)["id"])
        settle(member)
        Path(slow.id).touch()

        failure = self.failure_of(joined)
        self.assertTrue(needs_attention(failure))
        self.assertRegex(failure["error"]["message"], "shop.echo .* before it started: send the chord again")

    def test_the_printed_command_finishes_nested_chords(self):
        name = vendor()
        slow = shop.gate.s()
        first = fetch.s(name)
        opened, failing = [member.freeze() for member in (slow, first)]
        joined = chord([echo.s(1), chord([slow, first | echo.s()], join.s())], join.s())()

        failed = ended(failing)
        Path(opened.id).touch()
        inner = ended(opened)["data"]["_celery"]["headers"]["group"]
        message = self.stand_in_of(inner)["error"]["message"]
        self.assertIn("such as shop.fetch with `belfry run retry %s`" % failed["id"], message)

        outer = None if has_redis else self.failure_of(joined)  # Redis keeps the outer chord waiting
        repair(name)
        rerun(failed)
        self.assertEqual(succeeds(joined), [1, ["open", "ok"]])
        until(lambda: not (outer and needs_attention(outer)))

    def test_a_member_that_stores_no_result(self):
        joined = chord([shop.silent.s(), shop.silent.s()], join.s(), max_retries=0)()
        if has_redis:  # it passes the results on itself
            self.assertEqual(get(joined), [None, None])
            return

        error = self.stand_in_of(joined.parent.id)["error"]
        self.assertRegex("%(type)s: %(message)s" % error, "ChordResultsLost: .* shop.silent .* ignore_result")

        for member in joined.parent.results:
            self.assertEqual(ended(member)["status"], "Completed")
        self.assertEqual(belfry.item.count(key=joined.parent.id + "/chord")["count"], 1)

    def test_a_rerun_lists_a_chord_that_has_failed_on_an_older_executor(self):
        name = vendor()
        body = join.s()
        app.backend.mark_as_failure(body.freeze().id, ChordError("Dependency"))  # all that 0.6.0 leaves

        failed = ended(fetch.apply_async([name], chord=body, group_id=name))
        repair(name)
        self.assertEqual(rerun(failed)["status"], "Completed")
        self.assertIn("send the chord again", self.stand_in_of(name)["error"]["message"])

    @unittest.skipUnless(has_redis, "a database would poll for the result")
    def test_without_results_it_says_so_before_the_rerun(self):
        name = vendor()
        joined = chord([echo.s(1).set(ignore_result=True), fetch.s(name)], join.s())()
        failure = self.failure_of(joined)
        member = ended(joined.parent.results[1])

        self.assertEqual(failure["error"]["type"], "ChordResultsLost")
        self.assertIn("send the chord again", member["rerun_warning"])
        self.assertIn("chord", belfry.run.retry_many(ids=[member["id"]], dry_run=True)["doubts"][0]["reason"])

        repair(name)
        self.assertEqual(rerun(member)["status"], "Completed")
        self.assertTrue(needs_attention(failure))

    @unittest.skipUnless(has_redis, "a database would poll for the result")
    def test_a_member_that_raises_ignore_fails(self):
        joined = chord([shop.give_up.s(), echo.s(1)], join.s())()

        self.assertIn("its chord cannot finish", ended(joined.parent.results[0])["error"]["message"])
        self.assertEqual(ended(shop.give_up.delay())["status"], "Completed")


class Unsent(unittest.TestCase):
    def failure_of(self, result):
        failure = ended(result)
        self.assertEqual((failure["function"]["name"], failure["error"]["type"]), (STAND_IN, "SuccessorNotSent"))
        self.assertTrue(needs_attention(failure))
        return failure

    def test_its_rerun_sends_it_without_the_finished_task(self):
        name = vendor()
        last = (echo.s(name) | shop.guarded.s() | echo.s())()
        first = last.parent.parent

        self.assertRaisesRegex(TaskError, "shop.guarded was not sent: FileNotFoundError", get, app.AsyncResult(last.id))
        self.assertEqual(ended(first)["status"], "Completed")
        self.assertRaisesRegex(Exception, "also sends shop.guarded, shop.echo: .* set repeat", rerun, ended(first))

        failure = self.failure_of(last.parent)
        again = rerun(failure)
        self.assertEqual(again["error"]["type"], "FileNotFoundError")

        repair(name)
        rerun(again)
        self.assertEqual(succeeds(last), "sent")
        self.assertEqual(notes(first), ["began"])
        self.assertFalse(needs_attention(failure) or needs_attention(again))

    def test_the_body_of_a_chord(self):
        joined = chord([echo.s(1)], app.signature("of.another.application"))()

        self.assertIn("Belfry has no task", self.failure_of(joined)["error"]["message"])

    def test_an_errback_leaves_the_task_its_own_error(self):
        errback = app.signature("of.another.application")
        refused = errback.freeze()
        result = fetch.apply_async([vendor()], link_error=errback)

        self.assertEqual(ended(result)["error"]["type"], "FileNotFoundError")
        self.failure_of(refused)

    def test_the_other_members_of_a_group_are_sent(self):
        members = [echo.s(), app.signature("of.another.application"), echo.s()]
        before, refused, after = [member.freeze() for member in members]
        echo.apply_async([1], link=group(members))

        self.failure_of(refused)
        self.assertEqual([get(before), get(after)], [1, 1])
