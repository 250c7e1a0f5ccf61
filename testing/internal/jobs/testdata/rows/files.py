import os

import valstorm

from reasons import CLEAN_DIRECTORY
from scripts import runs
from table import Differs, completed, row


@row([completed(["report.csv", 3, "a,b"])])
async def attaches_and_opens_bytes():
    report = valstorm.attach("report.csv", b"a,b")
    with valstorm.open(report) as file:
        return [report["name"], report["size"], file.read().decode()]


@row(
    [completed(False), completed(True)],
    Differs("stored", [completed(False), completed(False)], CLEAN_DIRECTORY),
    script=runs(2),
)
async def leaves_a_file(n: int):
    name = valstorm.run.function + ".left"
    was_there = os.path.exists(name)
    open(name, "w").close()
    return was_there
