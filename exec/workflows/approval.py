"""Pays an expense if the manager approves it within two days."""

from typing import Any

import valstorm
from valstorm.models import User

MANAGERS = ["ada"]  # user ids; if the data named them, an employee could name themselves


def ask(employee: str, amount: int) -> None:
    print(f"please approve {amount} EUR for {employee}")  # a real message has valstorm.run.link


def pay(employee: str, amount: int) -> None:
    print(f"paid {amount} EUR to {employee}")


def execute(current_user: User, employee: str, amount: int, **rest: Any) -> dict[str, Any]:
    valstorm.step("ask", ask, employee, amount)
    answer = valstorm.wait_for("approved", "declined", timeout="2d", name="approval by the manager", by=MANAGERS)
    if answer is None:
        return {"outcome": "expired"}
    if answer.name == "approved":
        valstorm.step("pay", pay, employee, amount)
    return {"outcome": answer.name, "by": answer.user, "data": answer.data}
