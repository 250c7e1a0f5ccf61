"""Runs the stored function "bill" for each customer, side by side, and sends a summary.

If some calls fail, the run fails after its summary. Then `belfry run retry --keep-steps` bills the rest.
"""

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
        total = sum(valstorm.call_each("bill", [{"customer": customer} for customer in customers]))
    except valstorm.CallsFailed as some:
        failed = [customer for customer, error in zip(customers, some.errors) if error]
        # No step: a failure that a step follows counts as handled, and run retry --keep-steps would not bill the rest.
        send_summary(sum(amount or 0 for amount in some.results), failed)
        raise
    valstorm.step("summary", send_summary, total, [])
    return {"total": total, "failed": []}
