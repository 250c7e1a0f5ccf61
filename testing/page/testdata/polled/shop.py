"""An application whose result backend cannot count the members of a chord, so that Celery polls for them."""

from pathlib import Path

from celery import Celery, chord

HERE = Path(__file__).parent
BACKEND = "db+sqlite:///%s?timeout=120" % (HERE / "results.db")

app = Celery("shop", broker=(HERE / "broker").read_text(), backend=BACKEND)
app.conf.result_chord_retry_interval = 0.2


@app.task
def pack(order: int, part: str) -> str:
    if part == "lamp" and not (HERE / "in stock").exists():
        raise LookupError("no lamp in stock")
    return part


@app.task
def ship(parts: list[str], order: int) -> str:
    return "shipped " + " and ".join(parts)


@app.task
def begin(number: int) -> None:
    chord([pack.s(number, "desk"), pack.s(number, "lamp").set(countdown=3600)], ship.s(order=number)).delay()
