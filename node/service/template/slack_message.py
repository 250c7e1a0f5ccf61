"""Posts a message to Slack. The secret SLACK_WEBHOOK_URL is the address of an incoming webhook."""

from typing import Any

import valstorm
from valstorm.models import User

from .shared.compose import compose, shorten
from .shared.ignored import options_in, warn_ignored
from .shared.post import post


def execute(current_user: User, text: str = "", belfry_test: bool = False, **data: Any) -> str:
    warn_ignored(options_in(data), "it only lists such a field in the text")
    text = shorten(compose({**data, "text": text}), 3900)  # Slack splits longer messages
    # Slack reads <!channel> and <address|label> as commands.
    escaped = text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")
    try:
        post("SLACK_WEBHOOK_URL", {"text": escaped, "mrkdwn": False, "unfurl_links": False})
    except valstorm.Retry as error:
        raise (valstorm.Fail(error) if belfry_test else error) from None  # a person waits for the test
    return "sent"
