"""Sends an e-mail over SMTP."""

import os
import smtplib
import ssl
from base64 import b64encode
from contextlib import closing
from email.message import EmailMessage
from urllib.parse import unquote, urlsplit

import valstorm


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
