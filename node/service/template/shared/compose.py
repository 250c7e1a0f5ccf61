"""Turns the data of a run into the text of a message."""

import json
from datetime import datetime
from itertools import accumulate
from typing import Any, Optional

import valstorm

from .ignored import warn


def compose(data: dict[str, Any]) -> str:
    """The text of the message. Its first line is the title."""
    run = valstorm.run
    if failure():  # the data is that of the failed run, and may have passwords
        lost = mention(data) if is_event(data) else []  # the failed run may be an alert, which must still arrive
        return "\n".join(line for line in [failure(), *lost] if line)

    if is_event(data):
        lines = [*describe(data), origins(title_of(data))]
        if data.get("text"):
            warn("the data is an event of Belfry, so this function ignores 'text': send the text without the event")
    else:
        lines = [str(data.get("text") or "").strip() or run.rule or "A message from Belfry"]
        lines.append(origins() if (run.count or 1) > 1 else "")
        lines += [f"{name}: {value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)}"[:500]
                  for name, value in data.items() if name != "text"]
    if (run.count or 1) > 1:
        lines[0] += f" (and {(run.count or 1) - 1} more for this rule)"
    return "\n".join(line for line in lines if line)


def failure() -> str:
    """The lines about the run whose on_failure this function is, or ""."""
    failed = valstorm.run.failure
    if not failed:
        return ""

    line = f"{failed.title} failed with {failed.type}: {failed.message[:1000]}".removesuffix(": ")
    runs, _, _ = (valstorm.run.link or "").rpartition("/")
    return f"{line}\nRun: {runs}/{failed.run}" if runs else f"{line}\nRun: {failed.run}"


def is_event(data: dict[str, Any]) -> bool:
    return str(data.get("type")).startswith("belfry.") and data.keys() >= {"time", "link", "failures_in_a_row"}


def is_about_run(event: dict[str, Any]) -> bool:
    return str(event["type"]).startswith(("belfry.item.", "belfry.run."))


def title_of(event: dict[str, Any]) -> str:
    """An item's own name may be made of its arguments, so its schedule or its function stands for it."""
    if not is_about_run(event):
        return str(event.get("name") or event.get("id"))

    origins = [event.get(kind) or {} for kind in ("trigger", "function", "automation")]
    return str(next((one[field] for field in ("name", "id") for one in origins if one.get(field)), "A run"))


def origins(in_title: str = "") -> str:
    """The line that names the schedules and functions of all merged events, unless the title says as much."""
    names = valstorm.run.origins
    if not names or len(names) == 1 and in_title == names[0].partition(" ")[2]:
        return ""

    left_out = valstorm.run.origins_left_out
    return f"Affected: {', '.join(names)}" + (f" (and {left_out} more from others)" if left_out else "")


def shorten(text: str, length: int, bytes_max: Optional[int] = None) -> str:
    """Cuts a text to `length` characters, and to about `bytes_max` bytes of JSON, in which an emoji takes 12."""
    if bytes_max is not None:
        sizes = accumulate(len(json.dumps(character)) - len('""') for character in text[:length])
        length = sum(size <= bytes_max for size in sizes)

    if len(text) <= length:
        return text

    warn(f"the message has {len(text)} characters, and only {length} are sent")
    return text[:length - 1] + "…"


def link_of(data: dict[str, Any]) -> str:
    """The address of an event's page, or "". A very long one would push the message over its receiver's limit."""
    link = str(data["link"]) if is_event(data) else ""
    return link if link.startswith(("http://", "https://")) and len(json.dumps(link)) <= 1000 else ""


def mention(event: dict[str, Any]) -> list[str]:
    """The lines about the event of another run. They omit its verb: for a rule that delays, "completed" is an alarm."""
    reference = str(event.get("link") or event.get("id") or "")
    return [f"It ran for an event of {target_of(event)}", cause_of(event), reference]


def target_of(event: dict[str, Any]) -> str:
    return str((event.get("function") or event.get("automation") or {}).get("name") or title_of(event))


def cause_of(event: dict[str, Any]) -> str:
    error = event.get("error")
    return f"{error['type']}: {error['message']}"[:1000] if error else event.get("reason", "")


def describe(event: dict[str, Any]) -> list[str]:
    """The lines about an event of Belfry."""
    run = valstorm.run
    name = title_of(event)
    verb = event["type"].split(".")[-1].replace("_", " ")
    time = datetime.fromisoformat(event["time"].replace("Z", "+00:00"))
    minutes, seconds = divmod(int(run.after or 0), 60)
    title, when = f"{name} {verb}", f"{time:%Y-%m-%d %H:%M:%S} UTC"
    # An item with a key that its rule delays is an alarm: no newer event has replaced it.
    if verb in ("completed", "created") and run.key and run.count == 1 and run.after:
        span = f"{minutes // 60}h {minutes % 60}m" if minutes else f"{seconds}s"
        title = f"{name} has not succeeded for {span.removesuffix(' 0m').removeprefix('0h ')}"
        when = f"Last success: {when}" if verb == "completed" else f"Watched since: {when}"
    if event.get("status") == "Failed" and event.get("failures_in_a_row", 0) > 1:
        title += f", {event['failures_in_a_row']} times in a row"
    return [f"{run.rule}: {title}" if run.rule else title, cause_of(event), when, event.get("link", "")]
