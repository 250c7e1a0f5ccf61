"""Posts a message as JSON to the address in the secret WEBHOOK_URL."""

from typing import Any

import valstorm
from valstorm.models import User

from .shared.compose import compose, failure
from .shared.ignored import has_file, warn_ignored
from .shared.post import post


def execute(current_user: User, text: Any = ..., belfry_test: bool = False, **data: Any) -> str:
    if text is not ...:  # the receiver gets the data as it came, also with a text that is null
        data["text"] = text
    message = compose(data)
    if failure():  # the data is that of the failed run, and may have passwords
        data = {}
    warn_ignored([name for name in data if has_file(data[name])], "it sends the reference, and not the file")
    run = valstorm.run
    # A repeated attempt has the same id, so the receiver can drop it. To cover reruns too, send run.work_id.
    body = {"id": run.id, "text": message, "rule": run.rule, "key": run.key, "count": run.count, "data": data}
    try:
        post("WEBHOOK_URL", body)
    except valstorm.Retry as error:
        raise (valstorm.Fail(error) if belfry_test else error) from None  # a person waits for the test
    return "sent"
