"""Reminds somebody each week until the task is done."""

from typing import Any

import valstorm
from valstorm.models import User


def remind(task: str, week: int) -> None:
    print(f"week {week}: please {task}")


def execute(current_user: User, task: str, first_week: int = 1, weeks: int = 52, **rest: Any) -> str:
    for week in range(first_week, first_week + weeks):
        if valstorm.wait_for("done", timeout="1w"):
            return f"done in week {week}"
        valstorm.step(f"remind {week}", remind, task, week)
    # A run may have 1,000 steps, so a successor continues. With a key, signals find it as they found this run.
    successor = {"task": task, "first_week": first_week + weeks, "weeks": weeks}
    valstorm.schedule(valstorm.run.function, after=0, data=successor, key=valstorm.run.key)
    return "handed over"
