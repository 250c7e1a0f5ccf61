import os
import time
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from unittest.mock import patch

from valstorm import run, schedule
from valstorm.client import Client

from table import completed, failed, row

NAIVE = datetime(2099, 1, 2, 9)


@contextmanager
def in_zone(zone: str) -> Iterator[None]:
    """Moves the process, as Django's settings do."""
    try:
        with patch.dict(os.environ, TZ=zone):
            time.tzset()
            yield
    finally:
        time.tzset()


@row([failed("BelfryError")], new=True, one_form=True)
async def enqueues_at_a_naive_time_in_chicago():
    with in_zone("CST6CDT"):
        Client().schedule(run.function, at=NAIVE)


@row([completed([9, 0])], new=True, one_form=True)
async def schedules_at_a_naive_time_in_utc_or_with_a_zone():
    with in_zone("UTC"):
        in_utc = schedule(run.function, name="utc", at=NAIVE)
    with in_zone("CST6CDT"):
        in_tokyo = schedule(run.function, name="tokyo", at=NAIVE, time_zone="Asia/Tokyo")
    return [in_utc.run_date_time.hour, in_tokyo.run_date_time.hour]
