"""Exceptions that end the code of a run that timed out or was canceled. They are not subclasses of
Exception, so `except Exception` does not catch them. If the code goes on, it is killed a second later."""


class Stopped(BaseException):
    """the run has to end"""


class TimedOut(Stopped):
    """the time-out of the run is over"""


class Canceled(Stopped):
    """the run was canceled"""


def exits_well(error: object) -> bool:
    """Whether the error comes from sys.exit() or sys.exit(0), which mean success."""
    return isinstance(error, SystemExit) and (error.code is None or isinstance(error.code, int) and error.code == 0)
