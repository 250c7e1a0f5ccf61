"""Reserves, charges and ships an order. If one of them fails, it undoes the others, the last one first."""

from typing import Any, Callable

import valstorm
from valstorm.models import User


def reserve(order: str) -> None:
    print(f"reserved {order}")


def release(order: str) -> None:
    print(f"released {order}")


def charge(order: str, card: str) -> None:
    if card == "expired":
        raise valstorm.Fail("the card has expired")  # another try would not help
    print(f"charged {order}")  # give the order to the bank as its idempotency key: a crash may repeat this step


def refund(order: str) -> None:
    print(f"refunded {order}, if it was charged")


def ship(order: str, address: str) -> str:
    if not address:
        raise ValueError("the address is empty")
    return f"parcel-{order}"


def execute(current_user: User, order: str, card: str, address: str, **rest: Any) -> Any:
    undo: list[Callable[[str], None]] = []
    try:
        undo.append(release)  # before the step: one that fails may have done its work
        valstorm.step("reserve", reserve, order)
        undo.append(refund)
        valstorm.step("charge", charge, order, card)
        return valstorm.step("ship", ship, order, address)
    except valstorm.StepFailed:
        for action in reversed(undo):
            valstorm.step(action.__name__, action, order)
        raise
