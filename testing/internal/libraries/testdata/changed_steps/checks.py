"""Deploys changes while runs wait."""

import json
import runpy
import subprocess
import time
import unittest
from pathlib import Path

from valstorm.client import Client
from valstorm.testing import PlayFailed, play

client = Client()


def belfry(*words):
    return subprocess.run(["belfry", *words], check=True, stdout=subprocess.PIPE, text=True).stdout


def edit(old, new):
    Path("shop.py").write_text(Path("shop.py").read_text().replace(old, new))
    return runpy.run_path("shop.py", run_name="shop")


def deploy():
    belfry("apply", ".")
    belfry("cluster", "reload")


def until(run, is_ready):
    for _ in range(2400):
        run = client.run.get(id=run["id"])
        if is_ready(run):
            return run
        time.sleep(0.05)
    raise TimeoutError(run)


def settled(run):
    """Returns a run once it has ended, or waits for a signal."""
    return until(run, lambda run: run["status"] in ("Completed", "Failed") or "signals" in run.get("waiting", ()))


def start(task):
    return settled(client.function.run(id=task))


def resume(run):
    client.run.signal(id=run["id"], name="go")
    return settled(run)


def own_steps(run):
    return [step["name"] for step in run["steps"] if step.get("attempt") and step["kind"] == "step"]


class Deploys(unittest.TestCase):
    def test_the_remedy_for_a_new_step_and_its_rollback(self):
        plain = 'valstorm.step("crm", print)'
        patch = 'if valstorm.patched("crm"): ' + plain
        old = start("shop.ship")

        with self.assertRaisesRegex(PlayFailed, 'had wait_for "wait for go" here'):
            play(edit("# the change", plain)["ship"], run=old)
        deploy()
        between = start("shop.ship")
        message = resume(old)["error"]["message"]
        self.assertRegex(message, "began in version 1, and version 2 was applied at 2.*valstorm.patched")

        play(edit(plain, patch)["ship"], run=old)
        deploy()
        rerun = settled(json.loads(belfry(*message.rpartition(": belfry ")[2].split(), "-o", "json")))
        self.assertEqual((rerun["status"], own_steps(rerun)), ("Completed", ["send"]))
        self.assertEqual(own_steps(resume(between)), ["pack", "crm", "send"])

        new = start("shop.ship")
        play(edit(patch, "# the change")["ship"], run=json.loads(belfry("run", "get", new["id"], "-o", "json")))
        deploy()
        self.assertEqual(own_steps(resume(new)), ["pack", "crm", "send"])

    def test_a_rename_and_its_rollback(self):
        old = start("shop.order")
        early = start("shop.order")
        project = Path("belfry.toml").read_text()

        Path("belfry.toml").write_text(project + '[[task]]\nname = "shop.invoice"\nwas = "shop.bill"\n')
        play(edit("bill", "invoice")["order"], run=old, was={"shop.invoice": "shop.bill"})
        belfry("cluster", "reload")
        client.run.signal(id=early["id"], name="go")
        until(early, lambda run: run["attempt"] > early["attempt"] and run["status"] != "Processing")

        belfry("apply", ".")
        settled(early)
        resume(old)
        new = start("shop.order")

        Path("belfry.toml").write_text(project)
        edit("invoice", "bill")
        deploy()
        resume(new)

        for run in map(resume, (old, early, new)):
            self.assertEqual((run["status"], len(run["steps"])), ("Completed", 8), run)
        self.assertEqual(len(client.item.list(function="shop.bill")["records"]), 3)
