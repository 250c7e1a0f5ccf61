"""A result as JSON; an exception as type, message and traceback."""

import json
import os
import traceback
import types
from math import isfinite

from belfry_shim import channel

DEPTH_MAX = 500
TRACEBACK_FRAMES_MAX = 1000
MESSAGE_BYTES_MAX = 4 << 10
TRACEBACK_BYTES_MAX = 16 << 10

_SCALARS = frozenset((str, int, bool, type(None)))
_ALLOWED = "use strings, numbers, booleans, None, lists and objects with string keys"


_OURS = tuple(
    os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), package, "") for package in ("belfry_shim", "valstorm")
)


class OwnError(Exception):
    """An error that Belfry raises, not the code. It is shown without a traceback."""


class ResultNotJSON(OwnError):
    """The return value cannot be written as JSON."""


class ResultTooLarge(OwnError):
    """The JSON of the return value is too large."""


class Value:
    """A kind of value that code passes to Belfry as JSON: its name and size limit, and which errors are
    raised for it."""

    def __init__(self, name, bytes_max, not_json, too_large, less):
        self.name = name
        self.bytes_max = bytes_max
        self.not_json = not_json
        self.too_large = too_large
        self.less = less


RESULT = Value("result", 256 << 10, ResultNotJSON, ResultTooLarge, "return less")
ITEM = Value("name", 16 << 10, TypeError, ValueError, "shorten it")
DATA = Value("data", 256 << 10, TypeError, ValueError, "store it elsewhere and pass a reference")


def encode(value, of=RESULT):
    """Returns a value as JSON, in bytes.

    It is stricter than json.dumps: it rejects NaN, infinity, and text that is not Unicode. It also
    rejects keys that are not strings. json.dumps converts them, so two keys could become the same.
    """
    try:
        _check(value, 0)
        data = channel.encode(value).encode()
    except _Flaw as flaw:
        raise of.not_json("%s%s: %s; %s" % (of.name, "".join(reversed(flaw.path)), flaw.why, _ALLOWED)) from None
    except UnicodeEncodeError:
        raise of.not_json("the %s holds text with a lone surrogate, which is not Unicode" % of.name) from None
    except RecursionError:
        raise of.not_json("the %s is nested too deeply" % of.name) from None
    except (TypeError, ValueError) as err:
        raise of.not_json("%s; %s" % (err, _ALLOWED)) from None
    if len(data) > of.bytes_max:
        raise of.too_large("the %s is %d bytes of JSON; %d are allowed: %s" % (of.name, len(data), of.bytes_max, of.less))
    return data


def describe(error, filename, hints):
    """Returns an exception as an Error of exec/wire. The traceback begins with the function's own code.
    It never raises, even if the exception's own methods do."""
    kind = _try(lambda: str(type(error).__name__)) or "Exception"
    message = _try(lambda: str(error))
    if message is None:
        message = "the exception has no readable message"
    if isinstance(error, MemoryError):
        kind, message = "MemoryLimitExceeded", "the run needs more memory than its %d bytes" % hints.memory
    hint = _try(lambda: hints.hint(error))
    if hint:
        message = "%s: %s" % (message, hint)
    trace = _try(lambda: _traceback(error, filename))
    if trace is None:  # probably out of memory: free the variables in the frames
        _try(lambda: traceback.clear_frames(error.__traceback__))
        trace = ""
    return {
        "type": _cut(kind, 200),
        "message": _cut(message, MESSAGE_BYTES_MAX),
        "traceback": _cut(trace, TRACEBACK_BYTES_MAX),
    }


def exits_well(error):
    """Whether the error comes from sys.exit() or sys.exit(0), which mean success."""
    return isinstance(error, SystemExit) and (error.code is None or isinstance(error.code, int) and error.code == 0)


def captured(error):
    """Returns the last line that a failed program has written to standard error, if subprocess has captured it. A very
    long line becomes "", as cutting it could cut a secret, which would then not be masked."""

    def last():
        text = error.stderr
        text = text.decode("utf-8", "replace") if isinstance(text, bytes) else str(text or "")
        line = text.strip().rpartition("\n")[2].encode("utf-8", "backslashreplace")
        return line.decode() if len(line) <= MESSAGE_BYTES_MAX else ""

    return _try(last) or ""


class _Flaw(Exception):
    def __init__(self, why):
        super().__init__(why)
        self.why = why
        self.path = []


def _check(value, depth):
    kind = type(value)
    if kind in _SCALARS:
        return
    if depth > DEPTH_MAX:
        raise _Flaw("nested deeper than %d levels, or holds itself" % DEPTH_MAX)
    if isinstance(value, dict):
        for key, item in value.items():
            if not isinstance(key, str):
                raise _Flaw("a key is %s, not a string" % _a(key))
            try:
                _check(item, depth + 1)
            except _Flaw as flaw:
                _at(flaw, ".%s" % key if key.isidentifier() else "[%s]" % json.dumps(key))
                raise
    elif isinstance(value, (list, tuple)):
        for index, item in enumerate(value):
            try:
                _check(item, depth + 1)
            except _Flaw as flaw:
                _at(flaw, "[%d]" % index)
                raise
    elif isinstance(value, float):
        if not isfinite(value):
            raise _Flaw("%r is not JSON" % float(value))
    elif isinstance(value, (types.GeneratorType, types.AsyncGeneratorType)):
        raise _Flaw("a generator is not JSON, and its body did not run: return a list of what it would yield")
    elif not isinstance(value, (str, int)):
        raise _Flaw("%s is not JSON" % _a(value))


def _at(flaw, step):
    if len(flaw.path) < 20:
        flaw.path.append(step[:100])


def _a(value):
    name = type(value).__name__
    return ("an " if name[:1].lower() in "aeiou" else "a ") + name


def _traceback(error, filename):
    if isinstance(error, OwnError):
        return ""
    own = error.__traceback__
    while own is not None and own.tb_frame.f_code.co_filename != filename:
        own = own.tb_next
    shown = traceback.TracebackException(type(error), error, own, limit=-TRACEBACK_FRAMES_MAX)
    while len(shown.stack) > 1 and shown.stack[-1].filename.startswith(_OURS):
        del shown.stack[-1]  # hides frames of the shim
    return "".join(shown.format()).rstrip("\n")


def _try(make):
    try:
        return make()
    except BaseException:
        return None


def _cut(text, bytes_max):
    """Cuts the middle of a text, so that it has at most bytes_max bytes of UTF-8."""
    data = text.encode("utf-8", "backslashreplace")
    if len(data) > bytes_max:
        half = bytes_max // 2 - 32
        data = data[:half] + b"\n... %d bytes cut ...\n" % (len(data) - 2 * half) + data[-half:]
    return data.decode("utf-8", "ignore")
