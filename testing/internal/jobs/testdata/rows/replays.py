from valstorm import StepFailed, aio, run
from valstorm.client import Client

from journal import FOLDER, cell, note, set_up_django
from reasons import NEEDS_STEPS
from table import completed, failed, row


def remember(*values: str) -> set[str]:
    """Returns the values that all attempts of the cell have given."""
    with open(f"{FOLDER}/{cell()}.values", "a+") as file:
        print(*values, file=file)
        file.seek(0)
        return set(file.read().split())


def bill(customer: str, token: int = 0) -> None:
    remember(customer)
    note(customer)


def write() -> None:
    connection.cursor().execute("create temp table if not exists books (side)")
    connection.cursor().execute("insert into books values ('debit')")
    note("written")


def begin() -> None:
    transaction.atomic().__enter__()


def end() -> None:
    transaction.atomic().__exit__(ValueError, None, None)


if FOLDER:
    from asgiref.sync import sync_to_async
    from django.db import connection, transaction

    set_up_django()
    awrite, abegin, aend = map(sync_to_async, (write, begin, end))


@row(["a", failed("ReplayDiffers")], *NEEDS_STEPS, new=True)
async def gives_no_round_the_result_of_another():
    for customer in sorted({"a", "b"} - remember()):
        await aio.step("bill", bill, customer)
        await aio.sleep(0.01)


@row(["a", "b", completed()], *NEEDS_STEPS, new=True, one_form=True)
async def gives_all_rounds_a_fresh_token():
    for customer in "ab":
        await aio.step("bill", bill, customer, run.attempt)
        await aio.sleep(0.01)


@row([completed(1)], *NEEDS_STEPS, new=True)
async def enqueues_once_despite_a_replay():
    ids = remember(Client().schedule(run.function, after="30d")["id"])
    await aio.sleep(0.01)
    return len(ids)


@row([completed("Fail")], *NEEDS_STEPS, new=True, attempts=2)
async def writes_in_no_transaction_around_a_step():
    await abegin()
    try:
        await aio.step("debit", write if cell().endswith("_sync") else awrite)
    except StepFailed as error:
        return error.type
    finally:
        await aend()


@row([completed("Fail")], *NEEDS_STEPS, new=True, one_form=True)
async def leaves_no_write_of_a_step_uncommitted():
    import sqlalchemy

    with sqlalchemy.create_engine("sqlite://").begin() as database:
        database.exec_driver_sql("create table books (side)")
        try:
            await aio.step("debit", lambda: database.exec_driver_sql("insert into books values (1)").rowcount)
            await aio.step("credit", int)
        except StepFailed as error:
            return error.type


@row(["debit", completed()], *NEEDS_STEPS, new=True)
async def commits_after_a_step():
    import sqlalchemy

    def debit() -> None:
        database.exec_driver_sql("insert into books values (1)")
        note("debit")

    with sqlalchemy.create_engine("sqlite://").begin() as database:
        database.exec_driver_sql("create table books (side)")
        await aio.step("debit", debit)
    await aio.sleep(0.01)
