"""Imports a file in batches, each of them once. Start it with a key, so that a second start does not run beside it."""

from typing import Any
from uuid import uuid4

import valstorm
from valstorm.models import User

BATCH = 1000  # rows


def count_rows(path: str) -> int:
    return 2500


def insert(path: str, first: int, last: int, batch_id: str) -> int:
    # A crash may repeat this step. So store batch_id in the same transaction, and skip a batch that is there.
    print(f"rows {first} to {last} of {path}")
    return last - first + 1


def execute(current_user: User, path: str, **rest: Any) -> int:
    import_id = valstorm.step("id", lambda: str(uuid4()))  # random, and yet the same each time the run resumes
    rows, imported = valstorm.step("count", count_rows, path), 0
    for first in range(1, rows + 1, BATCH):
        last = min(first + BATCH - 1, rows)
        imported += valstorm.step(f"rows from {first}", insert, path, first, last, f"{import_id}/{first}")
    return imported
