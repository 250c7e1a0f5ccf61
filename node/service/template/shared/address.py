"""Reads an address from a secret, and keeps it out of errors."""

import os
import re
from contextlib import suppress
from urllib.parse import SplitResult, unquote, urlsplit

import valstorm


def value_of(variable: str) -> str:
    if variable not in os.environ:
        raise valstorm.Fail(f"this function does not get {variable}: add that name to its env")
    return os.environ[variable]


def url_in(variable: str) -> SplitResult:
    """The library's own errors would quote the address, which is a secret."""
    with suppress(ValueError):
        url = urlsplit(value_of(variable))
        is_plain = re.fullmatch(r"[!-~]*", url.path + url.query) and not re.search(r"[@\s]", url.netloc)
        if url.scheme in ("http", "https") and url.hostname and url.port != 0 and is_plain:
            return url
    raise valstorm.Fail(f"{variable} is not an address such as https://host/path: set that secret again")


def masked(text: str, url: SplitResult) -> str:
    """Shortens a server's text, and takes the address out of it. Servers repeat the path in their errors."""
    path = f"{url.path}?{url.query}"
    for secret in sorted(re.findall(r"[\w%-]{8,}", f"{path} {unquote(path)}"), key=len, reverse=True):
        text = text.replace(secret, "***")
    return " ".join(text.split())[:200]
