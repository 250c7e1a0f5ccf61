from datetime import datetime, timedelta
from typing import Literal

AFTER_MAX: int

class Retry(Exception):
    after: str | float | timedelta | datetime | None
    _after_ms: int
    def __init__(self, message: object = ..., *, after: str | float | timedelta | datetime | None = ...) -> None: ...

class Snooze(Retry):
    hold: Literal["group", "limit"] | None
    def __init__(
        self, message: object = ..., *, after: str | float | timedelta | datetime | None = ...,
        hold: Literal["group", "limit"] | None = ...,
    ) -> None: ...

class Fail(Exception): ...
