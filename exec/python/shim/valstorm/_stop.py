"""Exceptions that end the code of a run. The worker uses the docstrings of the subclasses as their messages."""


class Stopped(BaseException):
    """The base class of `TimedOut` and `Canceled`, which Belfry raises in the code of a run that must end.

    It is not a subclass of `Exception`, so `except Exception` does not catch it. Code that is still running after
    the function's `kill_after`, one second by default, is killed.
    """


class TimedOut(Stopped):
    """the time-out of the run is over"""


class Canceled(Stopped):
    """the run was canceled"""


def exits_well(error: object) -> bool:
    """Whether the error comes from sys.exit() or sys.exit(0), which mean success."""
    return isinstance(error, SystemExit) and (error.code is None or isinstance(error.code, int) and error.code == 0)
