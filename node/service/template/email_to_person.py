"""Sends an e-mail from MAIL_FROM to the person in its data: {"to": "ann@example.com", "subject": "…", "text": "…"}.

The data may also have cc, html, and attachments: a list of what valstorm.attach has returned.
The secret SMTP_URL is smtp://user:password@host:587 (STARTTLS) or smtps://user:password@host:465.
"""

import os
from email.utils import parseaddr
from typing import Annotated, Any, Optional

import valstorm
from valstorm.models import User

from .shared.ignored import data_is_message, options_in, warn_ignored
from .shared.mail import address_of, copies_of, new_mail, set_body, warn_not_from_rule
from .shared.smtp import deliver


def execute(current_user: User, to: Annotated[str, "required"] = "", text: Annotated[str, "required"] = "",
            subject: str = "", cc: str = "", html: str = "", attachments: Optional[list[Any]] = None,
            **data: Any) -> str:
    test = data.pop("belfry_test", False)
    ignored = options_in(data) if valstorm.run.rule else data
    warn_ignored(ignored, "it sends only to, text, subject, cc, html and attachments")

    if cc and data_is_message():
        warn_not_from_rule("cc")
        cc = ""

    if to == "" and not test:
        raise valstorm.Fail("to is missing: give the recipient's address, such as ann@example.com")
    if text is None or not str(text).strip():
        raise valstorm.Fail("text is empty: give the words of the e-mail")

    sender = os.environ["MAIL_FROM"]
    address = address_of("to", sender if test and not to else to)
    copies = copies_of(cc)

    mail = new_mail(address, copies, subject, str(text))
    mail["Message-ID"] = f"<{valstorm.run.id}@{parseaddr(sender)[1].rpartition('@')[2]}>"
    set_body(mail, str(text), html, attachments)

    recipients = {address: address if to else "MAIL_FROM"}  # a result must not contain a secret
    for one in copies:
        recipients.setdefault(one, one)
    deliver(mail, recipients, test, at_most_once=True)
    return f"sent to {', '.join(recipients.values())}"
