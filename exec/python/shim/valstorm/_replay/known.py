"""What a run has got from its data and its steps. That tells a result of a race from a new token or a counter."""

from __future__ import annotations

import marshal
import os
import re
import threading
from typing import Any, Iterator

WORD = re.compile(r"[^\W_]+")
PLAIN_TEXT = re.compile(r"(?!.*[\w+/-]{20})[^\d/]*", re.DOTALL)  # no token, time or path looks like this
UNIX_TIME = re.compile(r"[12]\d{9}(?:\d{3})*(?:\.\d+)?")
SETTING_MIN = 8  # characters; a shorter value, such as "1", may equal that of a variable by chance


class Index:
    """Has the number of the first step with each word and result. The data is number 0."""

    def __init__(self, data: Any) -> None:
        self.words: dict[str, int] = {}
        self.names: dict[str, int] = {}  # the words in the names of the steps of threads
        self.results: dict[int, tuple[int, object]] = {}  # their strings and numbers, by id; kept, so ids stay unique

        self._lock = threading.Lock()
        self._steps = 0
        self._unread = [(0, marshal.dumps(data))]  # only runs with steps in threads pay for `words`

    def add(self, name: str, result: Any, of_thread: bool) -> None:
        """Notes the next step of the journal. Call it before the code can change the result."""
        with self._lock:
            self._steps += 1
            self._unread.append((self._steps, marshal.dumps([name, result])))
            if not of_thread:
                return

            for word in WORD.findall(name):
                self.names.setdefault(word, self._steps)
            for value in _leaves(result):
                self.results.setdefault(id(value), (self._steps, value))

    def known(self, steps: int | None = None) -> Known:
        """What the first steps of the journal have made known; by default all steps."""
        with self._lock:
            for number, copy in self._unread:
                for word in WORD.findall(" ".join(map(str, _leaves(marshal.loads(copy))))):
                    self.words.setdefault(word, number)
            self._unread.clear()

            return Known(self, self._steps if steps is None else steps)


class Known:
    """What was known when a step began. A replay has more steps, and must leave these out."""

    def __init__(self, index: Index, steps: int) -> None:
        self.steps = steps
        self._index = index
        self._settings = {value for value in os.environ.copy().values() if len(value) >= SETTING_MIN}

    def is_result(self, value: object) -> bool:
        """Whether the step of a thread has returned this very object. An equal one may come from a cache."""
        result = self._index.results.get(id(value))
        return result is not None and result[0] <= self.steps

    def names_in(self, text: str) -> str:
        """The words of a text that name steps of threads."""
        return self._select(text, self._index.names)

    def stable_part(self, text: str, is_number: bool) -> str:
        """Of what may differ in each attempt, such as a token, a time or a setting, only the known words count."""
        if is_number:
            return "" if UNIX_TIME.fullmatch(text) else text
        if PLAIN_TEXT.fullmatch(text) and text not in self._settings:
            return text
        return self._select(text, self._index.words)

    def _select(self, text: str, first: dict[str, int]) -> str:
        """Leaves out short words within a text: they occur in tokens and times by chance."""
        known = (word for word in WORD.findall(text) if first.get(word, self.steps + 1) <= self.steps)
        return " ".join(word for word in known if word == text or len(word) > (4 if word.isdigit() else 1))


def _leaves(value: Any) -> Iterator[object]:
    """The strings and numbers in a value of JSON, with the keys."""
    left = [value]
    while left:
        value = left.pop()
        if isinstance(value, dict):
            left.extend(value.items())
        elif isinstance(value, (list, tuple)):
            left.extend(value)
        elif value is not None:
            yield value
