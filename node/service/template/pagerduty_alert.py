"""Triggers an alert in PagerDuty, or resolves it when its schedule has recovered.

To resolve an alert yourself, trigger it with a dedup_key, and later give the same key with event_action="resolve".
PAGERDUTY_URL is https://events.pagerduty.com/v2/enqueue, and the secret PAGERDUTY_ROUTING_KEY is an integration key.
"""

import os
from typing import Any, Literal, Optional

import valstorm
from valstorm.models import User

from .shared.compose import compose, failure, is_event, link_of, shorten
from .shared.ignored import data_is_message, options_in, warn, warn_ignored
from .shared.post import post


RESULTS = {"trigger": "triggered", "acknowledge": "acknowledged", "resolve": "resolved"}  # by event_action


def execute(current_user: User, text: str = "", severity: Literal["critical", "error", "warning", "info"] = "error",
            belfry_test: bool = False, event_action: str = "", dedup_key: str = "", **data: Any) -> str:
    if failure():  # these are arguments of the failed run, which must not lower or resolve its own alert
        severity = "error"
        event_action = ""
        dedup_key = ""

    warn_ignored(options_in(data), "it only lists such a field in the text")
    if severity not in ("critical", "error", "warning", "info"):  # PagerDuty would refuse the alert
        warn_ignored([severity], "the severity is error, unless you give critical, warning or info")
        severity = "error"

    options = {"event_action": event_action, "dedup_key": dedup_key}
    options = {name: str(value) for name, value in options.items() if value not in (None, "")}
    if options and data_is_message():
        move_to_fields(options, data)

    is_own_event = is_event(data) and not failure()
    event = data if is_own_event and valstorm.run.count == 1 else {}  # merged events may be of different schedules
    action = action_of(options.get("event_action"), event)
    body: dict[str, Any] = {
        "routing_key": os.environ["PAGERDUTY_ROUTING_KEY"],
        "event_action": action,
        "dedup_key": key_of(options.get("dedup_key"), event, action),
    }

    if action == "trigger":
        text = shorten(compose({**data, "text": text}), 30000)  # at most 360 KB, and PagerDuty takes 512
        summary = text.split("\n")[0][:1024]
        details = {"text": text}
        body["payload"] = {"summary": summary, "source": "Belfry", "severity": severity, "custom_details": details}
        if link := link_of(event):
            body["links"] = [{"href": link}]

    try:
        post("PAGERDUTY_URL", body)
    except valstorm.Retry as error:
        raise (valstorm.Fail(error) if belfry_test else error) from None  # a person waits for the test
    return RESULTS[action]


def move_to_fields(options: dict[str, str], fields: dict[str, Any]) -> None:
    """Has the text list the options in a message, so that its sender cannot silence an alert."""
    advice = "set event_action and dedup_key in the rule's data"
    if options.get("event_action") in ("acknowledge", "resolve"):
        raise valstorm.Fail(f"a message cannot {options['event_action']} an alert: {advice}")

    warn(f"a message cannot set {' or '.join(options)}: {advice}")
    fields.update(options)
    options.clear()


def action_of(given: Optional[str], event: dict[str, Any]) -> str:
    if given and given not in RESULTS:
        raise valstorm.Fail(f"event_action is {given!r:.100}: give trigger, acknowledge or resolve")

    recovered = event.get("recovered") and not valstorm.run.after  # a delayed success is a dead man's switch
    return given or ("resolve" if recovered else "trigger")


def key_of(given: Optional[str], event: dict[str, Any], action: str) -> str:
    if given and len(given) > 255:
        raise valstorm.Fail("dedup_key has more than 255 characters, which PagerDuty refuses: shorten it")

    origin = event.get("trigger") or event.get("function") or event.get("automation") or {}
    key = given or origin.get("id")
    if not key and action != "trigger":
        raise valstorm.Fail(f"dedup_key is missing: to {action} an alert, give the key with which it was triggered")
    return str(key or valstorm.run.id)
