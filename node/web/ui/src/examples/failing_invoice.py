from typing import Any

from valstorm.models import User


def execute(current_user: User, email: str, **kwargs: Any) -> str:
    if "@" not in email:
        raise ValueError(f"{email} is not an e-mail address")

    print(f"Your code would send the invoice to {email}")
    return "sent"
