"""Triggers an alert in PagerDuty, or resolves it when its schedule has recovered.

PAGERDUTY_URL is https://events.pagerduty.com/v2/enqueue, and the secret PAGERDUTY_ROUTING_KEY is an integration key.
"""

import os
from typing import Any, Literal

import valstorm
from valstorm.models import User

from .shared.compose import compose, is_event, shorten
from .shared.ignored import options_in, warn_ignored
from .shared.post import post


def execute(current_user: User, text: str = "", severity: Literal["critical", "error", "warning", "info"] = "error",
            belfry_test: bool = False, **data: Any) -> str:
    warn_ignored(options_in(data), "it only lists such a field in the text")
    if severity not in ("critical", "error", "warning", "info"):  # PagerDuty would refuse the alert
        warn_ignored([severity], "the severity is error, unless you give critical, warning or info")
        severity = "error"

    run = valstorm.run
    event = data if is_event(data) and run.count == 1 else {}  # merged events may be of different schedules
    origin = event.get("trigger") or event.get("function") or event.get("automation") or {}
    resolves = event.get("recovered") and not run.after  # a delayed success is a dead man's switch
    body: dict[str, Any] = {
        "routing_key": os.environ["PAGERDUTY_ROUTING_KEY"],
        "event_action": "resolve" if resolves else "trigger",
        "dedup_key": origin.get("id", run.id),
    }

    if not resolves:
        text = shorten(compose({**data, "text": text}), 30000)
        summary = text.split("\n")[0][:1024]
        details = {"text": text}
        body["payload"] = {"summary": summary, "source": "Belfry", "severity": severity, "custom_details": details}
        if str(event.get("link")).startswith(("http://", "https://")):
            body["links"] = [{"href": event["link"]}]

    try:
        post("PAGERDUTY_URL", body)
    except valstorm.Retry as error:
        raise (valstorm.Fail(error) if belfry_test else error) from None  # a person waits for the test
    return "resolved" if resolves else "triggered"
