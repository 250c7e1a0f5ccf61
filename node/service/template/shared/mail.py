"""Builds an e-mail."""

import mimetypes
import os
import re
from email.message import EmailMessage
from email.utils import formatdate
from typing import Any

import valstorm

from .ignored import warn


ATTACHMENTS_BYTES_MAX = 25 << 20  # few mail servers take more, and the e-mail is built in memory


def warn_not_from_rule(name: str) -> None:
    warn(f"a message cannot set {name!r} of the e-mail: set it in the rule's data for later messages, "
         "or run the function directly; an edit or a rerun of this item ignores it too")


def new_mail(to: str, cc: list[str], subject: object, text: str) -> EmailMessage:
    """Returns the headers. The subject defaults to the first line of the text."""
    mail = EmailMessage()
    mail["From"] = os.environ["MAIL_FROM"]
    mail["To"] = to
    if cc:
        mail["Cc"] = ", ".join(cc)
    mail["Subject"] = header_text(subject or text.strip().split("\n")[0])[:200]
    mail["Date"] = formatdate()
    return mail


def header_text(value: object) -> str:
    """The e-mail library decodes =?…?= in a header, which could hide a line break."""
    return " ".join(str(value).replace("=?", "= ?").split())


def address_of(field: str, value: object) -> str:
    """Takes one address only, as it often comes from a form that anybody may fill in."""
    pattern = r"([^<>@]*<)?((?!.*=\?)[\w.!#$&'*+/=?^`{|}~-]+@[\w-]+(?:\.[\w-]+)*)(?(1)>)"
    found = re.fullmatch(pattern, str(value).strip())
    if not found:
        raise valstorm.Fail(f"{field} is not one address: write it like ann@example.com, not {value!r:.100}")
    return found[2]


def copies_of(cc: object) -> list[str]:
    """Takes a list of addresses, or a string with commas between them."""
    entries = cc if isinstance(cc, list) else re.findall(r'(?:"[^"]*"|[^,;])+', str(cc or ""))
    return [address_of("an entry of cc", entry) for entry in entries if str(entry).strip()]


def set_body(mail: EmailMessage, text: str, html: object, attachments: Any) -> None:
    mail.set_content(text, cte="quoted-printable")
    if html and not isinstance(html, str):
        raise valstorm.Fail("html is not a string: give the HTML itself, such as <p>Hello</p>")
    if html:
        mail.add_alternative(html, subtype="html", cte="quoted-printable")

    if not isinstance(attachments, list):
        attachments = [attachments] if attachments else []

    room = ATTACHMENTS_BYTES_MAX
    for number, reference in enumerate(attachments, 1):
        content = read_attachment(number, reference, room)
        room -= len(content)

        name = header_text(reference["name"])
        maintype, subtype = content_type(name).split("/")
        params = {"charset": "utf-8"} if maintype == "text" and needs_utf8(content) else {}
        mail.add_attachment(content, maintype=maintype, subtype=subtype, filename=name, params=params)


def needs_utf8(content: bytes) -> bool:
    try:
        content.decode()
    except UnicodeDecodeError:
        return False
    return not content.isascii()  # which is the default


def read_attachment(number: int, reference: Any, room: int) -> bytes:
    if not isinstance(reference, dict) or not reference.keys() >= {"belfry_file", "name"}:
        raise valstorm.Fail(f"attachment {number} is not a file reference: give what valstorm.attach has returned")

    try:
        with valstorm.open(reference) as file:
            content: bytes = file.read(room + 1)
    except (OSError, TypeError, ValueError) as error:  # it waits by itself while Belfry is unavailable
        raise valstorm.Fail(f"cannot read attachment {number}, so the e-mail is not sent: {error}") from None

    if len(content) > room:
        raise valstorm.Fail(f"the attachments have more than {ATTACHMENTS_BYTES_MAX >> 20} MiB: send a link instead")
    return content


def content_type(name: str) -> str:
    """MIME forbids base64 for the types message and multipart, and only base64 keeps every byte."""
    guessed, compression = mimetypes.guess_type("/" + name)
    if not guessed or compression or guessed.startswith(("message/", "multipart/")):
        return "application/octet-stream"
    return guessed
