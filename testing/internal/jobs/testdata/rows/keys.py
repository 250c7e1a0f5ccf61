from valstorm import aio, run
from valstorm.client import BelfryError, Client

from journal import FOLDER, cell
from reasons import NEEDS_NODE
from scripts import rerun, runs
from table import completed, row


def remember(value: str) -> set[str]:
    """Returns the values that all attempts of the cell have given."""
    with open(f"{FOLDER}/{cell()}.values", "a+") as file:
        print(value, file=file)
        file.seek(0)
        return set(file)


@row([completed(True)])
async def reads_its_key():
    return run.key == run.function


@row([completed(True)] * 2, NEEDS_NODE, script=rerun(repeat=True), new=True)
async def reads_its_key_in_a_rerun():
    return run.key == run.function


@row([completed(1)], attempts=2)
async def schedules_once_despite_a_retry():
    item = await aio.schedule(run.function, name="reminder", after="30d")
    ids = remember(item.id)
    if run.attempt == 1:
        raise ValueError
    return len(ids)


@row([completed(True)], new=True)
async def enqueues_under_its_own_key():
    try:
        Client().schedule(run.function, after="30d", key=run.key)
    except BelfryError as error:
        return 'again="keep"' in error.message


@row([completed()])
async def enqueues_under_its_own_key_with_keep():
    Client().schedule(run.function, after="30d", key=run.key, again="keep")


@row([completed(1), completed(1)], NEEDS_NODE, script=rerun(repeat=True), attempts=2, new=True)
async def keeps_its_work_id_in_retries_and_reruns():
    ids = remember(run.work_id)
    if run.attempt == 1:
        raise ValueError
    return run.work_id and len(ids)


@row([completed(1), completed(2)], script=runs(2))
async def has_a_work_id_for_each_item(n: int):
    return len(remember(run.work_id))
