"""Sends an e-mail from MAIL_FROM to MAIL_TO, which may have several addresses with commas between them.

The secret SMTP_URL is smtp://user:password@host:587 (STARTTLS) or smtps://user:password@host:465.
"""

import json
import os
import smtplib
import ssl
from base64 import b64encode
from contextlib import closing
from datetime import datetime
from email.message import EmailMessage
from email.utils import formatdate
from typing import Any
from urllib.parse import unquote, urlsplit

import valstorm
from valstorm.models import User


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
    waiting = everyone
    refused: list[str] = []
    try:
        while waiting:  # a finished step is not repeated, so a retry leaves out those who have the mail
            waiting, failed = valstorm.step("send", attempt, mail, waiting, belfry_test)
            refused += failed
    except valstorm.StepFailed as error:
        refused.append(error.message)
    if refused:
        raise valstorm.Fail("; ".join(refused))
    return "sent to " + ", ".join(everyone)


def attempt(mail: EmailMessage, to: list[str], test: bool) -> tuple[list[str], list[str]]:
    """Returns the addresses to try again, and the errors of those that have failed for good."""
    try:
        answers = send(mail, to)
        later = [one for one in answers if answers[one][0] < 500]
        if len(later) == len(to):
            raise valstorm.Retry(f"the mail server asks to try later: {answers}")
    except valstorm.Retry as error:
        raise (valstorm.Fail(error) if test else error) from None  # a person waits for the test
    failed = [one for one in answers if one not in later]
    return later, [f"the mail server refused {one} {answers[one]}: check MAIL_TO" for one in failed]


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


def send(mail: EmailMessage, to: list[str]) -> dict[str, tuple[int, bytes]]:
    """Returns the server's answer for each address that did not get the mail. Errors leave the secret SMTP_URL out."""
    try:
        url = urlsplit(os.environ["SMTP_URL"])
        host, port = url.hostname, url.port
    except ValueError:
        host = None
    if not host or url.scheme not in ("smtp", "smtps") or "@" in url.path + url.query + url.fragment:
        raise valstorm.Fail("SMTP_URL is not smtp://user:password@host:587: write / ? # in a password as %2F %3F %23")
    tls = ssl.create_default_context()  # verifies the certificate
    try:
        with closing(smtplib.SMTP_SSL(host, port or 465, timeout=20, context=tls) if url.scheme == "smtps"
                     else smtplib.SMTP(host, port or 587, timeout=20)) as server:
            if url.scheme == "smtp" and host not in ("localhost", "127.0.0.1", "::1"):
                server.starttls(context=tls)
            if url.username:
                login(server, unquote(url.username), unquote(url.password or ""))
            return server.send_message(mail, to_addrs=to)
    except smtplib.SMTPRecipientsRefused as error:  # after a 421, it lacks the other addresses
        return {one: error.recipients.get(one, (421, b"the server has hung up")) for one in to}
    except smtplib.SMTPNotSupportedError as error:
        raise valstorm.Fail(f"the server of SMTP_URL lacks what this mail needs: {error}") from None
    except smtplib.SMTPResponseException as error:
        problem = valstorm.Fail if error.smtp_code >= 500 else valstorm.Retry
        raise problem(f"the mail server answered {error.smtp_code} {error.smtp_error!r}") from None
    except OSError as error:
        raise valstorm.Retry(f"cannot reach the server of SMTP_URL: {error}") from None


def login(server: smtplib.SMTP, user: str, password: str) -> None:
    """smtplib logs in with ASCII only. Servers take UTF-8: see RFC 4616."""
    if (user + password).isascii():
        server.login(user, password)
        return
    server.ehlo_or_helo_if_needed()
    plain = "PLAIN" in server.esmtp_features.get("auth", "").upper().split()
    code, said = server.docmd("AUTH", "PLAIN" if plain else "LOGIN")
    for line in [f"\0{user}\0{password}"] if plain else [user, password]:
        if code == 334:
            code, said = server.docmd(b64encode(line.encode()).decode())
    if code != 235:
        raise smtplib.SMTPAuthenticationError(code, said)
