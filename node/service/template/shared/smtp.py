"""Sends an e-mail over SMTP."""

import os
import smtplib
import ssl
from base64 import b64encode
from contextlib import closing
from email import policy
from email.message import EmailMessage
from email.utils import getaddresses
from typing import Union
from urllib.parse import unquote, urlsplit

import valstorm


TIMEOUT = 20  # seconds, for the connection and for each command
UPLOAD_TIMEOUT = 120  # seconds, for the mail and again for its receipt, which a virus scanner may delay


class NoReceipt(valstorm.Retry):
    """The server has got the whole mail, and has not said whether it takes it."""


class Connection(smtplib.SMTP):
    """Knows whether the server has got the whole mail. Only then can a retry send it twice."""

    is_uploading = False
    awaits_receipt = False

    def getreply(self) -> tuple[int, bytes]:
        self.awaits_receipt = self.is_uploading
        code, said = super().getreply()

        self.is_uploading = code == 354
        if self.sock:
            self.sock.settimeout(UPLOAD_TIMEOUT if self.is_uploading else TIMEOUT)
        return code, said


class TLSConnection(Connection, smtplib.SMTP_SSL):
    pass


def deliver(mail: EmailMessage, recipients: dict[str, str], test: bool, at_most_once: bool = False) -> None:
    """Sends the mail once to each address. recipients has the words by which errors name each of them.

    If the server's receipt is lost, a retry sends the mail again. With at_most_once, the run fails instead.
    """
    waiting = list(range(len(recipients)))  # positions, as results are stored and an address may be a secret
    refused: list[str] = []
    refused_before: list[int] = []  # in the run that this one reruns
    try:
        while waiting:  # a finished step is not repeated, so a retry or a rerun leaves out those who have the mail
            waiting, failed, run = valstorm.step("send", attempt, mail, recipients, waiting, test, at_most_once)
            if run == valstorm.run.id:
                refused += [error for _, error in failed]
            else:
                refused_before += [position for position, _ in failed if position < len(recipients)]

            if not waiting:
                waiting = refused_before
                refused_before = []
    except valstorm.StepFailed as error:
        refused.append(error.message)

    if refused:
        raise valstorm.Fail("; ".join(refused))


def attempt(mail: EmailMessage, recipients: dict[str, str], waiting: list[int],
            test: bool, at_most_once: bool) -> tuple[list[int], list[tuple[int, str]], str]:
    """Returns the positions to try again, those that have failed for good with their errors, and the run's id."""
    everyone = list(recipients)
    to = [one for position, one in enumerate(everyone) if position in waiting]

    def answer_for(one: str) -> str:
        code, said = answers[one]
        return f"{recipients[one]}: " + words_of(code, said).replace(one, recipients[one])

    try:
        answers = send(mail, to)
        later = [one for one in answers if answers[one][0] < 500]
        if len(later) == len(to):
            raise valstorm.Retry("the mail server asks to try later for " + "; ".join(map(answer_for, later)))
    except valstorm.Retry as error:
        if at_most_once and isinstance(error, NoReceipt):
            raise valstorm.Fail(f"{error}: check the server's log before you rerun this") from None
        raise (valstorm.Fail(error) if test else error) from None  # a person waits for the test

    refused = [one for one in answers if one not in later]
    failed = [(everyone.index(one), f"the mail server refused {answer_for(one)}") for one in refused]
    if failed and len(answers) == len(everyone) and not later:  # so that a rerun has no finished step to ask about
        raise valstorm.Fail("; ".join(error for _, error in failed))
    return [everyone.index(one) for one in later], failed, valstorm.run.id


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
    server = None
    try:
        with closing(TLSConnection(host, port or 465, timeout=TIMEOUT, context=tls) if url.scheme == "smtps"
                     else Connection(host, port or 587, timeout=TIMEOUT)) as server:
            if url.scheme == "smtp" and host not in ("localhost", "127.0.0.1", "::1"):
                server.starttls(context=tls)
            if url.username:
                login(server, unquote(url.username), unquote(url.password or ""))
            return transmit(server, mail, to)
    except smtplib.SMTPRecipientsRefused as error:  # after a 421, it lacks the other addresses
        return {one: error.recipients.get(one, (421, b"the server has hung up")) for one in to}
    except smtplib.SMTPResponseException as error:
        problem = valstorm.Fail if error.smtp_code >= 500 else valstorm.Retry
        raise problem(f"the mail server answered {words_of(error.smtp_code, error.smtp_error)}") from None
    except smtplib.SMTPServerDisconnected as error:  # also after a timeout
        if server and server.awaits_receipt:
            raise NoReceipt(f"the mail server has not confirmed the mail, so it may have been sent ({error})") from None
        raise valstorm.Retry(f"the server of SMTP_URL does not respond, so the mail is not sent ({error})") from None
    except smtplib.SMTPException as error:  # such as STARTTLS, or a known way to log in
        raise valstorm.Fail(f"the server of SMTP_URL lacks what this mail needs: {error}") from None
    except OSError as error:
        raise valstorm.Retry(f"cannot reach the server of SMTP_URL: {error}") from None


def words_of(code: int, said: Union[bytes, str]) -> str:
    """A server's answer, without the password. A server may repeat the line that it refuses."""
    url = urlsplit(os.environ["SMTP_URL"])
    user = unquote(url.username or "")
    password = unquote(url.password or "")

    text = said.decode(errors="replace") if isinstance(said, bytes) else said
    if password:
        encoded = [b64encode(line.encode()).decode() for line in (f"\0{user}\0{password}", password)]
        for secret in (*encoded, password):
            text = text.replace(secret, "***")
    return f"{code} {' '.join(text.split())}"


def transmit(server: smtplib.SMTP, mail: EmailMessage, to: list[str]) -> dict[str, tuple[int, bytes]]:
    """smtplib's send_message would write ">From " for "From " at the start of a line, as in a mailbox file."""
    sender = getaddresses([mail["From"]])[0][1]
    utf8 = not all(address.isascii() for address in (sender, *to))

    server.ehlo_or_helo_if_needed()
    if utf8 and not server.has_extn("smtputf8"):
        raise smtplib.SMTPNotSupportedError("an address beyond ASCII needs SMTPUTF8")

    content = mail.as_bytes(policy=policy.SMTPUTF8 if utf8 else policy.SMTP)
    return server.sendmail(sender, to, content, ["SMTPUTF8", "BODY=8BITMIME"] if utf8 else [])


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
