"""The ids of items that a caller must know before Belfry has them."""

import os
import time

_BASE32 = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"


def new_item_id() -> str:
    """A ULID, like the ids that nodes make. Its nanoseconds keep the order of items that are due at the same time."""
    milliseconds, nanoseconds = divmod(time.time_ns(), 1_000_000)
    number = milliseconds << 80 | nanoseconds << 60 | int.from_bytes(os.urandom(8), "big") >> 4
    return "sci_" + "".join([_BASE32[number >> shift & 31] for shift in range(125, -1, -5)])
