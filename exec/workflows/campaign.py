"""Greets a customer, and reminds them unless they reply within three days."""

from typing import Any

import valstorm
from valstorm.models import User


def send_mail(email: str, text: str) -> None:
    print(f"{text} to {email}")


def execute(current_user: User, email: str, **lead: Any) -> str:
    valstorm.step("hello", send_mail, email, "hello")
    if valstorm.wait_for("replied", timeout="3d"):
        return "replied"
    valstorm.step("reminder", send_mail, email, "reminder")
    return "reminded"
