from datetime import timedelta
from typing import Literal

AFTER_MAX: int
_PART: str

class Retry(Exception):
    after: str | float | timedelta | None
    _after_ms: int
    def __init__(self, message: object = ..., *, after: str | float | timedelta | None = ...) -> None: ...

class Snooze(Retry):
    hold: Literal["group", "limit"] | None
    def __init__(
        self, message: object = ..., *, after: str | float | timedelta | None = ...,
        hold: Literal["group", "limit"] | None = ...,
    ) -> None: ...

class Fail(Exception): ...

def _seconds(text: str) -> float: ...
