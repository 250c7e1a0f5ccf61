"""Posts a message as JSON to the address in the secret WEBHOOK_URL."""

from typing import Any

import valstorm
from valstorm.models import User

from .shared.compose import compose, failure, is_about_run, is_event, title_of
from .shared.ignored import has_file, warn_ignored
from .shared.post import post


def execute(current_user: User, text: Any = ..., belfry_test: bool = False, **data: Any) -> str:
    if text is not ...:  # the receiver gets the data as it came, also with a text that is null
        data["text"] = text
    message = compose(data)
    if failure():  # the data is that of the failed run, and may have passwords
        data = {}
    elif is_event(data) and is_about_run(data) and valstorm.run.data_from != "rule":  # else the rule chose each field
        data = without_contents(data)
    warn_ignored([name for name in data if has_file(data[name])], "it sends the reference, and not the file")
    run = valstorm.run
    # A repeated attempt has the same id, so the receiver can drop it. To cover reruns too, send run.work_id.
    body = {"id": run.id, "text": message, "rule": run.rule, "key": run.key, "count": run.count}
    try:
        post("WEBHOOK_URL", {**body, "data": data}, reads_text=False)
    except valstorm.Retry as error:
        raise (valstorm.Fail(error) if belfry_test else error) from None  # a person waits for the test
    return "sent"


def without_contents(event: dict[str, Any]) -> dict[str, Any]:
    """Blanks the result of a run, and the names and the key that may be made of its arguments."""
    caller = event.get("called_by")
    return {**event, "name": title_of(event), "key": "", "result": None, "called_by": caller and {**caller, "name": ""}}
