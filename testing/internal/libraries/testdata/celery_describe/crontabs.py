"""Prints seeded random crontabs as Belfry's expressions, with the times at which Celery finds them due."""

import json
import random
from datetime import datetime, timedelta, timezone

from celery import Celery
from celery.schedules import crontab

from valstorm.celery._cron import Unsupported, expression_of

draw = random.Random(78)
app = Celery(broker="memory://")


def field(low, high):
    first, last = draw.choices(range(low, high + 1), k=2)  # Celery's ranges wrap around
    step = draw.randint(1, high)
    return draw.choice(["*", "*", first, f"{first},{last}", f"{first}-{last}", f"*/{step}", f"{first}-{last}/{step}"])


def due_times(fields):
    times = [datetime(2027, 1, 1, tzinfo=timezone.utc) + timedelta(minutes=draw.randrange(1_000_000))]
    schedule = crontab(**fields, app=app, nowfun=lambda: times[-1])
    for _ in range(10):
        times.append(times[-1] + schedule.remaining_estimate(times[-1]))
    return [time.isoformat() for time in times]


cases = []
while len(cases) < 500:
    fields = {
        "minute": field(0, 59), "hour": field(0, 23), "day_of_month": field(1, 31), "month_of_year": field(1, 12),
        "day_of_week": field(0, 6),
    }
    try:
        expression = expression_of(crontab(**fields))
    except Unsupported:  # such as 31 February
        continue
    cases.append({"Crontab": str(fields), "Expression": expression, "Times": due_times(fields)})

print(json.dumps(cases))
