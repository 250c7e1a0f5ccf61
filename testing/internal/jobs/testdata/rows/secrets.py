import os

from journal import note
from reasons import NO_SECRETS_IN_TESTS, NO_STORED_SECRETS
from scripts import looks_for_the_secret
from table import Differs, completed, failed, row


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
