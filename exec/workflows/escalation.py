"""Pages one person after the other, until somebody acknowledges the alert."""

from typing import Any

import valstorm
from valstorm.models import User


def page(person: str, alert: str) -> None:
    print(f"{person}: {alert}")


def execute(current_user: User, alert: str, people: list[str], **rest: Any) -> dict[str, str]:
    for person in people:
        valstorm.step(f"page {person}", page, person, alert)
        answer = valstorm.wait_for("acknowledged", timeout="15m")
        if answer:
            return {"by": answer.user, "last_paged": person}
    raise valstorm.Fail(f"nobody has acknowledged: {alert}")
