"""The function of the model-based test. It follows the plan in its data, and writes what it does to the journal."""
import json
import os
import time
from concurrent.futures import ThreadPoolExecutor, as_completed

import valstorm
from valstorm import run

DIR = "DIRECTORY"


class Task:
    """One entry of a plan. `name` is the same in all attempts and reruns."""

    def __init__(self, work, name, group):
        self.work = work
        self.name = name
        self.group = group
        self.context = {
            "epoch": int(os.environ["EPOCH"]), "work": work, "task": name, "group": group,
            "run": run.id, "attempt": run.attempt, "function": run.function, "count": run.count,
            "due": run.first_scheduled_for.isoformat(), "zone": run.time_zone,
        }

    def note(self, what, value=""):
        line = dict(self.context, what=what, value=value, ms=time.time_ns() // 10**6)
        with open(DIR + "/journal", "ab", buffering=0) as journal:
            journal.write(json.dumps(line).encode() + b"\n")

    def raise_once(self, what, error):
        try:
            open(f"{DIR}/{self.name.replace('/', '.')}", "x").close()
        except FileExistsError:
            return
        self.note(what)
        raise error

    def step(self):
        valstorm.step(self.name, self.note, "effect")
        self.note("stored")

    def linger(self):
        try:
            time.sleep(0.1)
        finally:
            time.sleep(0.05)
            self.note("unlock")

    def sleep(self):
        valstorm.sleep(0.1)

    def wait(self):
        self.note("signal", valstorm.wait_for("go", name=self.name).data)

    def call(self, function, plans):
        data = [{"work": f"{self.name}-{n}", "plan": plan, "group": self.group} for n, plan in enumerate(plans)]
        if len(data) == 1:
            results = [valstorm.call(function, data[0], name=self.name)]
        else:
            results = valstorm.call_each(function, data, name=self.name)
        assert results == [d["work"] for d in data], results

    def schedule(self, function):
        data = {"work": "scheduled-" + run.id + self.name.replace("/", "."), "plan": [], "group": self.group}
        item = valstorm.schedule(function, after=0.1, name=self.name, key="reminder", again="keep", data=data)
        self.note("scheduled", item.id)

    def race(self):
        with ThreadPoolExecutor() as pool:
            asked = {pool.submit(valstorm.step, f"{self.name} {n}", time.sleep, (2 - n) / 30): n for n in range(3)}
            winner = str(asked[next(as_completed(asked))])
        ordered = valstorm.step(self.name + " order", str, winner)
        valstorm.sleep(0.01)
        valstorm.step(self.name + " pay", self.note, "paid", "same" if winner == ordered else "other")

    def snooze(self, after=0.3, hold=None):
        self.raise_once("snooze", valstorm.Snooze(after=after, hold=hold))

    def retry(self):
        self.raise_once("retry", valstorm.Retry(after=0.3))

    def fail(self):
        self.raise_once("fail", valstorm.Fail("as planned"))


def execute(current_user, work, plan, group, zone="", **rest):
    if work.endswith("@"):  # each occurrence of a trigger is its own work
        work += run.first_scheduled_for.strftime("%Y-%m-%dT%H:%M:%S")

    whole = Task(work, work, group)
    whole.note("begin", zone)
    for n, entry in enumerate(plan):
        arguments = dict(entry)
        action = arguments.pop("do")
        getattr(Task(work, f"{work}/{n}", group), action)(**arguments)

    whole.note("done")
    return work
