import os

from valstorm import aio, run

from corrections import PLAIN_FILE_SECRET
from journal import note
from reasons import NEEDS_STEPS, NO_SECRETS_IN_TESTS, NO_STORED_SECRETS
from scripts import looks_for_the_secret
from table import Corrected, Differs, completed, failed, row


@row(
    ["the-stored-secret", completed()],
    Differs("TASKS", [None, completed()], NO_STORED_SECRETS),
    Differs("TESTS", [None, completed()], NO_SECRETS_IN_TESTS),
)
async def reads_a_stored_secret():
    note(os.environ.get("STORED_SECRET"))


@row(
    [failed("ValueError"), [False, False]],
    Differs("TESTS", [failed("ValueError"), [True, True]], NO_SECRETS_IN_TESTS),
    script=looks_for_the_secret,
)
async def prints_and_raises_a_secret():
    text = "key=" + os.environ["FILE_SECRET"]
    print(text)
    raise ValueError(text)


@row(
    [completed("key=***")],
    Differs("TESTS", [completed("key=the-secret-of-the-executor")], NO_SECRETS_IN_TESTS),
    Corrected("STORED TASKS", [completed("key=the-secret-of-the-executor")], PLAIN_FILE_SECRET),
)
async def returns_a_secret():
    return "key=" + os.environ["FILE_SECRET"]


@row(
    [True, True, completed("key=***")],
    *NEEDS_STEPS,
    Differs("TESTS", [True, True, completed("key=the-secret-of-the-executor")], NO_SECRETS_IN_TESTS),
    new=True,
)
async def passes_on_a_secret(text: str = ""):
    if not text:
        text = await aio.step("make", lambda: "key=" + os.environ["FILE_SECRET"])
        text = await aio.call(run.function, {"text": text})

    note(text == "key=" + os.environ["FILE_SECRET"])
    return text
