from valstorm import run

from journal import note
from reasons import NO_SECRETS_IN_TESTS
from scripts import looks_for_the_code
from table import Differs, failed, row


@row(
    ["493817", "493817", failed("ValueError"), []],
    Differs("TESTS", ["493817", "493817", failed("ValueError"), ["output", "traceback"]], NO_SECRETS_IN_TESTS),
    script=looks_for_the_code, attempts=2, confidential=["code"], new=True,
)
async def gets_a_confidential_argument(code: str):
    print("attempt", run.attempt, "sends", code)
    raise ValueError("wrong code " + note(code))
