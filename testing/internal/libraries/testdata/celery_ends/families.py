"""The families of Celery's canvases. Redis counts the members of a chord, and a database polls them."""

import subprocess
import time
import unittest
from pathlib import Path
from uuid import uuid4

from celery import chord, group
from checks import PATIENCE, belfry, get
from shop import echo, end, fails_once, gate, replaces


def outline(task_id):
    """Has a word for each row, with a dot for each level. It leaves out polling, whose length depends on timing."""
    rows = belfry.run.family(id=task_id)["rows"]
    words = []
    for row in rows:
        name = row.get("function", {}).get("name", row["kind"]).replace("shop.", "").replace("belfry.", "")
        if not name.startswith("celery.chord_unlock") and name != "folded":
            state = row.get("discarded") or row.get("status") or row.get("fate")
            words.append("." * row["depth"] + ":".join(filter(None, [row.get("relation"), name, state])))
    return " ".join(words)


def rerun_failed(task_id):
    rows = belfry.run.family(id=task_id)["rows"]
    belfry.run.retry(id=next(row["id"] for row in rows if row.get("status") == "Failed"))


class Families(unittest.TestCase):
    def expect(self, task_id, wanted):
        deadline = time.monotonic() + PATIENCE
        while outline(task_id) != wanted and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertEqual(outline(task_id), wanted)

    def test_a_chain_before_and_after_the_rerun_of_its_failed_link(self):
        result = (echo.s(uuid4().hex) | fails_once.s() | echo.s())()
        self.expect(result.id, "echo:Completed link:fails_once:Failed link:echo:will_not_run")

        printed = subprocess.check_output(["belfry", "run", "get", result.id], text=True)
        self.assertRegex(printed, r"then shop.fails_once.* Failed .*\n +then shop.echo \* +will not run")

        rerun_failed(result.id)
        self.expect(result.id, "echo:Completed link:fails_once:Failed rerun:fails_once:Completed link:echo:Completed")

    def test_run_get_fails_for_a_task_that_has_not_begun_and_prints_its_family(self):
        first = (echo.s().set(countdown=3600) | echo.s())().parent
        self.addCleanup(belfry.item.cancel, id=belfry.run.family(id=first.id)["rows"][0]["id"])

        got = subprocess.run(["belfry", "run", "get", first.id], text=True, capture_output=True, check=False)
        self.assertNotEqual(got.returncode, 0)
        self.assertRegex(got.stdout, r"shop.echo.* Queued .*\n +then shop.echo +to come")

    def test_a_chord_before_and_after_the_rerun_of_its_failed_member(self):
        result = chord([echo.s(), fails_once.s(uuid4().hex)], echo.s())()
        self.expect(
            result.parent.id,
            "chord .member:fails_once:Failed .member:echo:Completed body:unsent.shop:Failed body:echo:will_not_run",
        )

        rerun_failed(result.id)
        self.expect(
            result.id, "chord .member:echo:Completed .member:fails_once:Failed .rerun:fails_once:Completed "
            "body:unsent.shop:Failed body:unsent.shop:Completed link:echo:Completed",
        )

    def test_a_revoked_link_and_a_revoked_body_have_not_completed(self) -> None:
        chained = (gate.s() | echo.s() | echo.s())()
        joined = chord([gate.s()], echo.s())()

        for revoked, first in ((chained.parent, chained.parent.parent), (joined, joined.parent.results[0])):
            revoked.revoke()
            Path(first.id).touch()

        self.expect(chained.id, "gate:Completed link:echo:revoked link:echo:will_not_run")
        self.expect(joined.id, "chord .member:gate:Completed body:echo:revoked")

        family = belfry.run.family(id=chained.id)
        self.assertEqual(family["counts"], {"canceled": 1, "completed": 1})
        self.assertEqual(belfry.run.get(family["rows"][1]["id"])["status"], "Completed")

        printed = subprocess.check_output(["belfry", "run", "family", chained.id], text=True)
        self.assertRegex(printed, r"then shop.echo.* revoked ")

    def test_nested_canvases(self):
        result = (echo.s() | group(echo.s(), echo.s() | replaces.s()) | echo.s())()
        self.expect(
            result.id,
            "echo:Completed link:chord .member:echo:Completed .member:echo:Completed .link:replaces:Completed "
            ".successor:echo:Completed body:echo:Completed",
        )
        get(result)

    def test_a_chord_after_a_chord(self):
        result = (group(echo.s(), echo.s()) | echo.s() | group(echo.s(), echo.s()) | echo.s())()
        members = ".member:echo:Completed .member:echo:Completed body:echo:Completed"
        self.expect(result.id, f"chord {members} link:chord {members}")

    def test_a_group_of_chains(self):
        result = group(echo.s("no") | end.s() | echo.s(), echo.s())()
        self.expect(
            result.id, "group .member:echo:Completed .link:end:Failed .link:echo:will_not_run .member:echo:Completed",
        )

    def test_the_errback_of_a_crash(self):
        result = end.apply_async(["exit"], link=echo.s(), link_error=echo.si())
        self.expect(
            result.id,
            "end:Failed .report:aborted.shop:Completed ..errback:group ...member:echo:Completed "
            ".callback:echo:will_not_run",
        )
