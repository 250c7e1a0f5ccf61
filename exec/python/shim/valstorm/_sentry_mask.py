"""Masks the secrets that Belfry has decrypted for a run in that run's events. These go to Sentry past the executor."""

from __future__ import annotations

import json
import re
from typing import Any, Callable, Optional
from urllib.parse import quote, quote_plus

from valstorm._run import run

Event = dict[str, Any]
Filter = Callable[[Event, Event], Optional[Event]]

_LENGTH_MIN = 4  # as in exec/python/secretmask

# The members of an event that have texts of the code. In others, such as ids, a short secret occurs by chance.
_TEXTS = (
    "exception", "threads", "stacktrace", "message", "logentry", "breadcrumbs", "extra", "request", "user", "tags",
    "contexts", "spans",
)
_STRUCTURE = frozenset((
    "trace", "trace_id", "span_id", "parent_span_id", "timestamp", "start_timestamp", "belfry.run", "belfry.function",
))


def install(options: dict[str, Any]) -> None:
    """Takes the options of Sentry's client. Its filters get an event last, when local variables have become strings."""
    for name in "before_send", "before_send_transaction":
        if name in options and not isinstance(options[name], _Masking):
            options[name] = _Masking(options[name])


class _Masking:
    def __init__(self, own: Filter | None) -> None:
        self._own = own

    def __call__(self, event: Event, hint: Event) -> Event | None:
        kept = self._own(event, hint) if self._own else event
        forms = _forms()
        if kept is None or not forms:
            return kept

        pattern = re.compile("|".join(map(re.escape, sorted(forms, key=len, reverse=True))))
        return {name: _masked(value, pattern) if name in _TEXTS else value for name, value in kept.items()}


def _forms() -> set[str]:
    secrets = list(run._spec.get("data_secrets", ()))
    for step in run._spec.get("steps", ()):
        secrets += step.get("secrets", ())

    forms = set()
    for secret in secrets:
        value = secret.get("value", "").strip()
        if len(value) >= _LENGTH_MIN and value.lower() not in ("true", "false"):
            forms |= {value, repr(value)[1:-1], json.dumps(value)[1:-1], quote(value), quote_plus(value)}
    return forms


def _masked(value: Any, pattern: re.Pattern[str]) -> Any:
    if isinstance(value, str):
        return pattern.sub("***", value)
    if isinstance(value, dict):
        return {name: each if name in _STRUCTURE else _masked(each, pattern) for name, each in value.items()}
    if isinstance(value, (list, tuple)):
        return [_masked(each, pattern) for each in value]
    if type(value) is int and pattern.fullmatch(str(value)):
        return "***"
    return value
