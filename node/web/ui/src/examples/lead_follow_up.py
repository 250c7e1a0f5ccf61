from typing import Any

import valstorm
from valstorm.models import User


def send(to: str, subject: str) -> str:
    print(f"Your code would send '{subject}' to {to}")
    return subject


def execute(current_user: User, email: str, **kwargs: Any) -> str:
    valstorm.step("first mail", send, email, "Welcome")

    # The run needs no process while it waits, and survives a restart.
    if valstorm.wait_for("replied", timeout="3d"):
        valstorm.step("tell sales", send, "sales", f"{email} has replied")
        return "handed to sales"

    valstorm.step("reminder", send, email, "Any questions?")
    return "reminded"
