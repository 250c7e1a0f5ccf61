"""Sends an e-mail from MAIL_FROM to the person in its data: {"to": "ann@example.com", "subject": "…", "text": "…"}.

The secret SMTP_URL is smtp://user:password@host:587 (STARTTLS) or smtps://user:password@host:465.
"""

import os
import re
from email.message import EmailMessage
from email.utils import formatdate, parseaddr
from typing import Any

import valstorm
from valstorm.models import User

from .shared.smtp import send


def execute(current_user: User, text: str, to: str = "", subject: str = "", **data: Any) -> str:
    test, sender = data.get("belfry_test"), os.environ["MAIL_FROM"]
    address = address_of(sender if test and not to else to)
    if text is None or not str(text).strip():
        raise valstorm.Fail("text is empty: give the words of the e-mail")
    title = str(subject or str(text).strip().split("\n")[0])
    mail = EmailMessage()
    mail["From"], mail["To"], mail["Date"] = sender, address, formatdate()
    # The e-mail library decodes =?…?= in a header, which could hide a line break.
    mail["Subject"] = " ".join(title.replace("=?", "= ?").split())[:200]
    mail["Message-ID"] = f"<{valstorm.run.id}@{parseaddr(sender)[1].rpartition('@')[2]}>"
    mail.set_content(str(text), cte="quoted-printable")
    try:
        for code, said in send(mail, [address]).values():
            problem = valstorm.Fail if code >= 500 else valstorm.Retry
            raise problem(f"the mail server answered {code} {said!r} for {address}")
    except valstorm.Retry as error:
        raise (valstorm.Fail(error) if test else error) from None  # a person waits for the test
    return f"sent to {address}" if to else "sent to MAIL_FROM"  # a result must not contain a secret


def address_of(to: object) -> str:
    """Takes one address only, as it often comes from a form that anybody may fill in."""
    found = re.fullmatch(r"([^<>@]*<)?((?!.*=\?)[\w.!#$&'*+/=?^`{|}~-]+@[\w-]+(?:\.[\w-]+)*)(?(1)>)", str(to).strip())
    if not found:
        raise valstorm.Fail(f"to is not one address: write it like ann@example.com, not {to!r:.100}")
    return found[2]
