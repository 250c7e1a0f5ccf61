"""What all jobs can use. This code begins each of their files."""

import asyncio
import json
import time

import valstorm

FOLDER = ""  # of the way; empty where the table only reads its rows


def cell() -> str:
    return valstorm.run.function.rpartition(".")[2].removesuffix("_handler")


def is_row(name: str) -> bool:
    """The hooks of an application run around all its tasks, so each asks for its row."""
    return cell().rpartition("_")[0] == name


def note(value: object) -> object:
    with open(f"{FOLDER}/{cell()}.journal", "a") as journal:
        journal.write(json.dumps(value) + "\n")
    return value


def hang() -> None:
    note("hangs")
    while True:
        time.sleep(0.1)


async def ahang() -> None:
    """The note comes once the job awaits. Code that is still executing gets another exception for a cancel."""
    noting = asyncio.get_running_loop().call_soon(note, "hangs")
    try:
        await asyncio.Event().wait()
    finally:
        noting.cancel()


def set_up_django(**more: object) -> None:
    from django.conf import settings

    if not settings.configured:
        # A file that stays open for writing would cost stored code its worker.
        open(FOLDER + "/django.db", "a").close()
        database = {"ENGINE": "django.db.backends.sqlite3", "NAME": f"file:{FOLDER}/django.db?mode=ro"}
        settings.configure(DATABASES={"default": database, "lasting": {**database, "CONN_MAX_AGE": None}}, **more)
