"""The words that a run has got from its data and its steps. They tell an id, which counts, from a new token."""

from __future__ import annotations

import json
import marshal
import os
import re
import threading
from typing import Any

VOLATILE = re.compile(
    r"(?<![\w+/-])[\w+/]{20,}="  # base64
    r"|(?<![\w-])(?=[a-z_-]*[A-Z\d])[\w-]{20,}"  # a token or a UUID
    r"|\d{4}-\d\d-\d\d(?:[T ][\d:.+-]+Z?)?"  # a date, with its time
    r"|\b[12]\d{9}(?:\d{3})*(?:\.\d+)?\b",  # a Unix time
    re.ASCII,
)
WORD = re.compile(VOLATILE.pattern + r"|[\w\x80-\U0010ffff]+(?:\.\d+)?", re.ASCII)
SETTING_MIN = 8  # characters; a shorter value, such as "1", may equal that of a variable by chance


class Words:
    """Indexes the words of one attempt. Only runs with steps in threads or tasks pay for the index."""

    def __init__(self, data: object) -> None:
        self._lock = threading.Lock()
        self._copies: list[bytes] = []  # of the data, then of each step of the journal
        self._indexed = 0  # of the copies
        self._first: dict[str, int] = {}  # the first copy with each word
        self.add(data)

    def add(self, *values: Any) -> None:
        """Notes the name and the result of the next step. Call it before the code can change the result."""
        self._copies.append(marshal.dumps(values))

    def known(self, steps: int | None, name: str) -> Known:
        """What the step with a name knows: the first steps of the journal, by default all."""
        with self._lock:
            for copy in self._copies[self._indexed:]:
                text = json.dumps(marshal.loads(copy), ensure_ascii=False)
                for word in WORD.findall(text) + VOLATILE.findall(text):
                    self._first.setdefault(word, self._indexed)
                self._indexed += 1

            return Known(self._first, self._indexed - 1 if steps is None else steps, name)


class Known:
    """The words that were known when a step began. A replay has more steps, and must leave these out."""

    def __init__(self, first: dict[str, int], steps: int, name: str) -> None:
        self.steps = steps
        self._first = first
        self._name = name
        self._settings = {value for value in os.environ.copy().values() if len(value) >= SETTING_MIN}
        self._temporary = ("/tmp/", os.path.join(os.environ.get("TMPDIR") or "/tmp", ""))

    def stable_part(self, text: str) -> str:
        """Leaves out what may differ in each attempt: settings, temporary paths, and unknown tokens and times."""
        if text in self._settings or text.startswith(self._temporary):
            return self.known_part(text)
        return VOLATILE.sub(lambda word: word[0] if self._has(word[0]) or word[0] in self._name else "", text)

    def known_part(self, text: str) -> str:
        if text.startswith(self._temporary):  # a step may have returned the folder of its attempt
            return ""
        return " ".join(filter(self._has, WORD.findall(text)))

    def _has(self, word: str) -> bool:
        return self._first.get(word, self.steps + 1) <= self.steps
