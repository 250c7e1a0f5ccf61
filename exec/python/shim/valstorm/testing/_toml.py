"""Reads the tables, lists and strings of TOML. Python has a parser only from 3.11 on, and valstorm has no dependencies.

It checks nothing, since belfry apply does. Numbers, dates and booleans become None."""

from __future__ import annotations

import re
from collections import deque
from typing import Any

Table = dict[str, Any]

_STRINGS = r'"""(?:\\.|[^\\])*?"{3,5}', r"'''.*?'{3,5}", r'"(?:\\.|[^"\\\n])*"', r"'[^'\n]*'"
_TOKEN = re.compile("|".join((*_STRINGS, r"#[^\n]*", r"[\w-]+", r"\S", r"\n")), re.DOTALL)


def parse(text: str) -> Table:
    """Raises ValueError for some texts that are not TOML."""
    tokens = deque(token for token in _TOKEN.findall(text + "\n") if not token.startswith("#"))
    document: Table = {}
    table = document
    try:
        while tokens:
            if tokens[0] == "\n":
                tokens.popleft()
            elif tokens[0] == "[":
                table = _header(tokens, document)
            else:
                _assign(tokens, table)
    except (LookupError, TypeError, AttributeError) as error:
        raise ValueError("this is not TOML") from error
    return document


def _header(tokens: deque[str], document: Table) -> Table:
    is_list = tokens[1] == "["
    keys = _keys(tokens, "\n")
    if is_list:
        _table(document, keys[:-1]).setdefault(keys[-1], []).append({})
    return _table(document, keys)


def _assign(tokens: deque[str], table: Table) -> None:
    keys = _keys(tokens, "=")
    _table(table, keys[:-1])[keys[-1]] = _value(tokens)


def _keys(tokens: deque[str], end: str) -> list[str]:
    return [_string(token) for token in iter(tokens.popleft, end) if token not in ("[", "]", ".")]


def _table(table: Table, keys: list[str]) -> Table:
    for key in keys:
        inner = table.setdefault(key, {})
        table = inner[-1] if isinstance(inner, list) else inner
    return table


def _value(tokens: deque[str]) -> Any:
    first = tokens.popleft()
    if first[0] in "\"'":
        return _string(first)
    if first not in ("[", "{"):
        while tokens[0] not in (",", "]", "}", "\n"):
            tokens.popleft()
        return None

    container: Any = [] if first == "[" else {}
    while tokens[0] not in ("]", "}"):
        if tokens[0] in (",", "\n"):
            tokens.popleft()
        elif first == "[":
            container.append(_value(tokens))
        else:
            _assign(tokens, container)
    tokens.popleft()
    return container


def _string(token: str) -> str:
    """Of the escapes, it knows only the one that paths need."""
    return token.strip('"').replace("\\\\", "\\") if token[0] == '"' else token.strip("'")
