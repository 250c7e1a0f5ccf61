"""What the top level leaves to the workers of an application."""

import os

from journal import FOLDER
from table import completed, row

if FOLDER:
    from sqlalchemy import create_engine

    on_disk = create_engine(f"sqlite:///{FOLDER}/alchemy.db")
    with on_disk.connect() as first:
        first.info["pid"] = os.getpid()

    in_memory = create_engine("sqlite://")
    with in_memory.begin() as first:
        first.exec_driver_sql("create table prices as select 7")


@row(
    [completed({"own connection": True, "in memory": 7})],
    one_form=True,
)
async def uses_the_engines_of_the_top_level():
    with on_disk.connect() as disk, in_memory.connect() as memory:
        return {
            "own connection": disk.info.get("pid", os.getpid()) == os.getpid(),
            "in memory": memory.exec_driver_sql("select * from prices").scalar(),
        }
