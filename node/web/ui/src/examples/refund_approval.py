from typing import Any

import valstorm
from valstorm.models import User


def execute(current_user: User, order: str, amount: float, **kwargs: Any) -> str:
    # Your code would name a manager here.
    approvers = [str(current_user.id)]

    answer = valstorm.wait_for("approved", "declined", by=approvers, timeout="7d")
    if answer != "approved":
        return "not refunded"

    valstorm.step("refund", print, f"Your code would refund {amount} EUR")
    return f"refunded order {order}"
