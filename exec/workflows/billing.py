"""Runs the stored function "bill" for each customer, side by side, and sends a summary."""

from typing import Any

import valstorm
from valstorm.models import User


def find_customers(count: int) -> list[int]:
    return list(range(1, count + 1))


def send_summary(total: int, failed: list[int]) -> None:
    print(f"billed {total} EUR; failed: {failed}")


def execute(current_user: User, count: int = 500, **rest: Any) -> dict[str, Any]:
    customers = valstorm.step("customers", find_customers, count)  # a step, as the list may change meanwhile
    try:
        amounts, failed = valstorm.call_each("bill", [{"customer": customer} for customer in customers]), []
    except valstorm.CallsFailed as some:
        amounts, failed = some.results, [customer for customer, error in zip(customers, some.errors) if error]
    total = sum(amount or 0 for amount in amounts)
    valstorm.step("summary", send_summary, total, failed)
    return {"total": total, "failed": failed}
