from __future__ import annotations

from decimal import Decimal

from pydantic import BaseModel


class Order(BaseModel):
    lines: list[Line]  # pydantic resolves this name at the first use, through sys.modules


class Line(BaseModel):
    price: Decimal


def work(n, fail):
    return Order(lines=[{"price": "free" if fail else f"{n}.10"}]).model_dump(mode="json")
