"""Writes the jobs as a user of each way would: as the code of an execute, or of a task.

The top level of a file in rows is the top level of its jobs. Its import of `journal` becomes that file's code.
"""

import ast
import inspect
import re
from functools import cache
from pathlib import Path

from table import Row
from ways import Way

HERE = Path(__file__).parent

_OF_THE_TABLE = {"table", "reasons", "corrections", "scripts", "journal"}

_CELERY = """
import os
import valstorm.celery
from celery import Celery

set_up_django()
os.environ["DJANGO_SETTINGS_MODULE"] = __name__  # turns on Celery's own care of Django's connections
app = Celery("shop")
"""


def cell_name(row: Row, form: str) -> str:
    return f"{row.name}_{form}"


def package_of(way: Way) -> str:
    return "shop_" + way.name


def stored(row: Row, form: str, folder: Path) -> str:
    parameters = ", ".join(["current_user", *map(str, inspect.signature(row.job).parameters.values()), "**kwargs"])
    return _top_level(row.topic, folder) + re.sub(r"\w+\(.*\)", f"execute({parameters})", _job(row, form), count=1)


def write_application(way: Way, jobs: list[tuple[Row, str]], folder: Path, home: Path) -> None:
    """Writes a package to `home`. Its module `main` imports all tasks."""
    modules = {row.topic: _top_level(row.topic, folder) for row, _ in jobs}
    for row, form in jobs:
        modules[row.topic] += _tasks(way, row, form)

    modules["main"] = "from . import *\nfrom . import " + ", ".join(modules)
    modules["__init__"] = {
        "typed": "",
        "django": _journal(folder) + 'set_up_django(TASKS={"default": {"BACKEND": "valstorm.django.Backend"}})',
        "celery": _journal(folder) + _CELERY,
    }[way.code]

    package = home / package_of(way)
    package.mkdir(exist_ok=True)
    for name, code in modules.items():
        (package / f"{name}.py").write_text(code)


def _tasks(way: Way, row: Row, form: str) -> str:
    """Returns the task of a cell, after its handler."""
    name = cell_name(row, form)
    options = f"**{way.settings | row.settings}"

    code = ""
    if row.has_handler:
        code = _decorator(way, options) + _job(row, form).replace(row.name, name + "_handler", 1)
        options += f", on_failure={name}_handler"
    return code + _decorator(way, options) + _job(row, form).replace(row.name, name, 1)


def _decorator(way: Way, options: str) -> str:
    """Other tasks than typed ones get their settings through the API."""
    return {
        "typed": f"@valstorm.task({options})\n",
        "django": "from django.tasks import task\n@task\n",
        "celery": "from . import app\n@app.task\n",
    }[way.code]


@cache
def _job(row: Row, form: str) -> str:
    """In the sync form, `await aio.step` becomes `valstorm.step`, and `await ahang` becomes `hang`."""
    definition = ast.parse(inspect.getsource(row.job)).body[0]
    definition.decorator_list = []
    code = ast.unparse(definition) + "\n"
    if form == "async":
        return code

    return re.sub(r"\bawait a|\basync ", "", code.replace("await aio.", "valstorm."))


@cache
def _top_level(topic: str, folder: Path) -> str:
    module = ast.parse((HERE / "rows" / f"{topic}.py").read_text())
    code = _journal(folder)
    for statement in module.body:
        text = ast.unparse(statement)
        if not text.startswith("@row(") and getattr(statement, "module", "") not in _OF_THE_TABLE:
            code += text + "\n"
    return code


def _journal(folder: Path) -> str:
    return (HERE / "journal.py").read_text().replace('FOLDER = ""', f"FOLDER = {str(folder)!r}")
