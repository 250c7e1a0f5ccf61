"""Turns the data of a run into the text of a message."""

import json
from datetime import datetime
from typing import Any

import valstorm


def compose(data: dict[str, Any]) -> str:
    """The text of the message. Its first line is the title."""
    run = valstorm.run
    if str(data.get("type")).startswith("belfry.") and data.keys() >= {"time", "link", "failures_in_a_row"}:
        lines = describe(data)
    else:
        lines = [str(data.get("text") or "").strip() or run.rule or "A message from Belfry"]
        lines += [f"{name}: {value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)}"[:500]
                  for name, value in data.items() if name != "text"]
    if (run.count or 1) > 1:
        lines[0] += f" (and {(run.count or 1) - 1} more for this rule)"
    return "\n".join(line for line in lines if line)


def describe(event: dict[str, Any]) -> list[str]:
    """The lines about an event of Belfry."""
    run = valstorm.run
    name, verb = event.get("name") or event.get("id"), event["type"].split(".")[-1].replace("_", " ")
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
    error = event.get("error")
    why = f"{error['type']}: {error['message']}"[:1000] if error else event.get("reason", "")
    return [f"{run.rule}: {title}" if run.rule else title, why, when, event.get("link", "")]
