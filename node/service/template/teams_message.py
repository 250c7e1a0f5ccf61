"""Posts a message to Microsoft Teams. The secret TEAMS_WEBHOOK_URL is the address of a workflow's webhook."""

from typing import Any

import valstorm
from valstorm.models import User

from .shared.compose import compose, link_of, shorten
from .shared.ignored import options_in, warn_ignored
from .shared.post import post


def execute(current_user: User, text: str = "", belfry_test: bool = False, **data: Any) -> str:
    warn_ignored(options_in(data), "it only lists such a field in the text")
    # Teams takes 28 KB, of which the card and its link need up to 4.
    lines = shorten(compose({**data, "text": text}), 3900, bytes_max=24_000).split("\n", 30)
    card: dict[str, Any] = {
        "$schema": "http://adaptivecards.io/schemas/adaptive-card.json",
        "type": "AdaptiveCard",
        "version": "1.2",
        # A TextBlock would read the data as Markdown.
        "body": [{"type": "RichTextBlock", "inlines": [{"type": "TextRun", "text": line}]} for line in lines if line],
    }
    if link := link_of(data):
        card["actions"] = [{"type": "Action.OpenUrl", "title": "Open the link", "url": link}]

    attachment = {"contentType": "application/vnd.microsoft.card.adaptive", "contentUrl": None, "content": card}
    try:
        post("TEAMS_WEBHOOK_URL", {"type": "message", "attachments": [attachment]})
    except valstorm.Retry as error:
        raise (valstorm.Fail(error) if belfry_test else error) from None  # a person waits for the test
    return "sent"
