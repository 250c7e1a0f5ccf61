"""Sends an e-mail from MAIL_FROM to MAIL_TO, which may have several addresses with commas between them.

The secret SMTP_URL is smtp://user:password@host:587 (STARTTLS) or smtps://user:password@host:465.
"""

import os
from email.message import EmailMessage
from email.utils import formatdate
from typing import Any

import valstorm
from valstorm.models import User

from .shared.compose import compose
from .shared.smtp import send


def execute(current_user: User, text: str = "", belfry_test: bool = False, **data: Any) -> str:
    text = compose({**data, "text": text})
    mail = EmailMessage()
    to = os.environ["MAIL_TO"].replace(";", ",").strip(", ")
    mail["From"], mail["To"] = os.environ["MAIL_FROM"], to
    if not 0 < to.count("@") <= sum("@" in one.addr_spec for one in mail["To"].addresses):
        raise valstorm.Fail("MAIL_TO is not a list of addresses: write it like ann@example.com, bob@example.com")
    # The e-mail library decodes =?…?= in a header, which could hide a line break.
    mail["Subject"] = " ".join(text.strip().split("\n")[0].replace("=?", "= ?").split())[:200]
    mail["Date"], mail["Message-ID"] = formatdate(), f"<{valstorm.run.id}@belfry.invalid>"
    mail.set_content(text, cte="quoted-printable")
    everyone = list(dict.fromkeys(one.addr_spec for one in mail["To"].addresses))
    waiting = list(range(len(everyone)))  # positions, as results are stored and MAIL_TO may be a secret
    refused: list[str] = []
    try:
        while waiting:  # a finished step is not repeated, so a retry leaves out those who have the mail
            waiting, failed = valstorm.step("send", attempt, mail, everyone, waiting, belfry_test)
            refused += failed
    except valstorm.StepFailed as error:
        refused.append(error.message)
    if refused:
        raise valstorm.Fail("; ".join(refused))
    return "sent to MAIL_TO"


def attempt(mail: EmailMessage, everyone: list[str], waiting: list[int], test: bool) -> tuple[list[int], list[str]]:
    """Returns the positions to try again, and the errors of those that have failed for good."""
    to = [one for position, one in enumerate(everyone) if position in waiting]
    try:
        answers = send(mail, to)
        later = [one for one in answers if answers[one][0] < 500]
        if len(later) == len(to):
            raise valstorm.Retry(f"the mail server asks to try later: {answers}")
    except valstorm.Retry as error:
        raise (valstorm.Fail(error) if test else error) from None  # a person waits for the test
    failed = [
        f"the mail server refused address {everyone.index(one) + 1} of MAIL_TO: {answers[one]}".replace(one, "***")
        for one in answers if one not in later
    ]
    return [everyone.index(one) for one in later], failed
