"""Sends an e-mail from MAIL_FROM to MAIL_TO, which may have several addresses with commas between them.

The data may also have cc, html, and attachments: a list of what valstorm.attach has returned.
The secret SMTP_URL is smtp://user:password@host:587 (STARTTLS) or smtps://user:password@host:465.
"""

import os
from typing import Any, Optional

import valstorm
from valstorm.models import User

from .shared.compose import compose, failure
from .shared.ignored import data_is_message, has_file, options_in, warn_ignored
from .shared.mail import copies_of, new_mail, set_body, warn_not_from_rule
from .shared.smtp import deliver


def execute(current_user: User, text: str = "", subject: str = "", cc: str = "", html: str = "",
            attachments: Optional[list[Any]] = None, belfry_test: bool = False, **data: Any) -> str:
    warn_ignored(options_in(data), "it only lists such a field in the text")

    options: dict[str, Any] = {"subject": subject, "cc": cc, "html": html, "attachments": attachments}
    if failure():  # these are arguments of the failed run
        options.clear()
    elif data_is_message():
        move_to_fields(options, data)

    text = compose({**data, "text": text})
    to = os.environ["MAIL_TO"].replace(";", ",").strip(", ")
    copies = copies_of(options.get("cc"))

    mail = new_mail(to, copies, options.get("subject"), text)
    team = [one.addr_spec for one in mail["To"].addresses]
    if not 0 < to.count("@") <= sum("@" in one for one in team):
        raise valstorm.Fail("MAIL_TO is not a list of addresses: write it like ann@example.com, bob@example.com")
    mail["Message-ID"] = f"<{valstorm.run.id}@belfry.invalid>"
    set_body(mail, text, options.get("html"), options.get("attachments"))

    recipients = {one: f"address {number} of MAIL_TO" for number, one in enumerate(team, 1)}
    for one in copies:
        recipients.setdefault(one, one)
    deliver(mail, recipients, belfry_test)
    return "sent to MAIL_TO"


def move_to_fields(options: dict[str, Any], fields: dict[str, Any]) -> None:
    """Has the text list what a message's sender has written. Files stay, as an outsider has no references."""
    for name, value in list(options.items()):
        is_file = name == "attachments" and has_file(value)
        if value and not is_file:
            warn_not_from_rule(name)
            fields[name] = options.pop(name)
