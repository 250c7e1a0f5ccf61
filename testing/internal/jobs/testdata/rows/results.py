import sys
import threading
from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from typing import Any
from uuid import UUID

from valstorm import run

from journal import note
from reasons import CELERY_RESULT, PLAY_LOADS_AGAIN, TYPED_RESULT
from scripts import reads_output, runs
from table import Differs, completed, failed, row

SEEN: dict[str, list[int]] = {}


@dataclass
class Invoice:
    total: Decimal


@row([completed([2**70, 1.0, "é", None, {"a": True}])], script=lambda cell: cell.run(big=2**70, price=1.0, name="é"))
async def takes_and_returns_json(big: int, price: float, name: str):
    return [big, price, name, None, {"a": True}]


@row(["paid", completed("19.90")], attempts=2)
async def returns_a_decimal() -> Decimal:
    note("paid")
    return Decimal("19.90")


@row(
    [completed({"day": "2030-01-02", "id": str(UUID(int=1)), "invoice": {"total": "1.10"}, "pair": [1, 2]})],
)
async def returns_parts_without_a_precise_type() -> dict[str, Any]:
    return {"day": date(2030, 1, 2), "id": UUID(int=1), "invoice": Invoice(Decimal("1.10")), "pair": (1, 2)}


@row(
    [completed(0)],
    Differs("TYPED inline", [completed("0")], TYPED_RESULT),
)
async def returns_zero_for_a_decimal() -> Decimal:
    return sum([])


@row(["paid", completed("many")], Differs("TYPED inline", ["paid", failed("InvalidResult")], TYPED_RESULT), attempts=2)
async def returns_another_type() -> int:
    note("paid")
    return "many"


@row([completed(None)])
async def returns_nan():
    return float("nan")


@row(
    ["paid", failed("ResultNotJSON")],
    Differs("celery", ["paid", completed("<built-in function print>")], CELERY_RESULT),
    attempts=2,
)
async def returns_what_is_not_json():
    note("paid")
    return print


@row([completed([1, 3, "admin", "UTC"])], attempts=3)
async def reads_its_run():
    return [run.attempt, run.max_attempts, run.started_by, run.time_zone]


@row([completed("admin")])
async def reads_its_user():
    return run.user.id


@row([completed(True)])
async def reads_its_run_in_a_thread():
    seen = []
    thread = threading.Thread(target=lambda: seen.append(run.id))
    thread.start()
    thread.join()
    return seen == [run.id]


@row([completed(), ["to stderr", "to stdout"]], script=reads_output(r"to std\w+"))
async def prints():
    print("to stdout")
    print("to stderr", file=sys.stderr)


@row(
    [completed([0]), completed([0, 1])],
    Differs("play", [completed([0]), completed([1])], PLAY_LOADS_AGAIN),
    script=runs(2),
)
async def keeps_a_global(n: int):
    SEEN.setdefault(run.function, []).append(n)
    return SEEN[run.function]
