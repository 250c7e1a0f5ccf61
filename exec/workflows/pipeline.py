"""Runs three stored functions in a row. Each has its own pool, limits and retries."""

from typing import Any

import valstorm
from valstorm.models import User


def execute(current_user: User, **rest: Any) -> Any:
    day = valstorm.now().date().isoformat()
    raw = valstorm.call("extract", {"day": day})  # pass paths or ids: all results together may have 256 KiB
    clean = valstorm.call("transform", {"path": raw["path"]})
    return valstorm.call("load", {"path": clean["path"]})
