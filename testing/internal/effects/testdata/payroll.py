"""The function of the test of remedies. It pays, fails as the seed has drawn, and writes its effects to the journal."""
import json
import os
import time
from zoneinfo import ZoneInfo

import valstorm
from valstorm import run
from valstorm.models import User

DIR = "DIRECTORY"
FAULTS = "DRAWN".split()
SLEEP_SECONDS = {"sleep": 1, "long_sleep": 3}


def append(name: str, line: str) -> None:
    with open(f"{DIR}/{name}", "ab", buffering=0) as file:
        file.write(line.encode() + b"\n")


def draw_fault() -> str:
    """Each run takes the next fault, and keeps it in all its attempts."""
    if os.path.exists(DIR + "/healthy"):
        return "none"

    append("runs", run.id)
    with open(DIR + "/runs") as file:
        runs = list(dict.fromkeys(file.read().split()))
    return FAULTS[runs.index(run.id) % len(FAULTS)]


class Payroll:
    def __init__(self, work: str, user: str, fault: str) -> None:
        self.work = work
        self.user = user
        self.fault = fault

    def note(self, what: str, task: str = "") -> None:
        append("journal", json.dumps({
            "epoch": int(os.environ["EPOCH"]), "ms": time.time_ns() // 10**6, "what": what,
            "work": self.work, "task": f"{self.work}/{task}", "user": self.user, "value": self.fault,
            "run": run.id, "attempt": run.attempt, "function": run.function, "due": run.first_scheduled_for.isoformat(),
        }))

    def fail_if(self, *faults: str) -> None:
        if self.fault in faults:
            raise ConnectionError("the bank is down")

    def transfer(self, task: str) -> object:
        self.note("effect", task)
        return object() if self.fault == task + "_object" else None

    def step(self, task: str) -> None:
        valstorm.step(task, self.transfer, task)
        self.note("stored", task)

    def pay(self, shape: str) -> None:
        if shape == "plain":
            self.fail_if("early", "late")
            self.transfer("all")
            return

        self.fail_if("early")
        self.step("fund")
        if shape == "calls":
            valstorm.call_each("wage", [{"work": self.work, "person": person} for person in ("ann", "bob")])
        if shape in SLEEP_SECONDS:
            valstorm.sleep(SLEEP_SECONDS[shape])
        self.fail_if("late")
        self.step("book")


def execute(
    current_user: User, work: str = "", covers: str = "", shape: str = "", person: str = "",
    fault: str = "", **rest: object,
) -> object:
    # The work of a schedule is a format, which names the local day or the second of its due time.
    work = covers or run.first_scheduled_for.astimezone(ZoneInfo(run.time_zone)).strftime(work)
    payroll = Payroll(work, current_user.id, fault or draw_fault())

    if person:
        payroll.fail_if("early")
        return payroll.transfer(person)

    payroll.note("begin")
    payroll.pay(shape)
    payroll.note("done")

    if payroll.fault == "hang":
        time.sleep(60)
    return object() if payroll.fault == "object" else None
