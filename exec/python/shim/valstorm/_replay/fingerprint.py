"""Checksums of what a step is given. They tell whether another order of the earlier steps has changed that."""

from __future__ import annotations

from contextlib import suppress
from functools import partial
from itertools import islice
from typing import NamedTuple
from zlib import crc32

from valstorm._replay.races import Race
from valstorm._replay.values import NUMBERS, contents, immutable_contents, is_a, state, text_of

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Iterable

    from valstorm._replay.known import Known
    from valstorm._replay.values import Parts

# These bound the time for one step to a few milliseconds.
VALUES_MAX = 1000
THREAD_VALUES_MAX = 100  # there may be a thousand such steps with the same list
TEXT_MAX = 40_000  # characters of all values together

CHECKSUM_MAX = (1 << 20) - 1  # so a fingerprint has 53 bits, which every reader of JSON keeps
SHARED_INT_MAX = 256  # Python has one object for each of the smaller numbers
COUNTER_MAX = 9  # in the arguments of the main thread, a larger number is more likely a result than a counter


class Fingerprint(NamedTuple):
    """What a step stores for its replays."""

    values: int  # a checksum of all arguments, without tokens and times
    results: int  # a checksum of where the results and names of the steps of threads occur
    known: int  # Known.steps
    race: Race  # before the step; often only its first attempt sees that
    shallow: bool  # only immutable values count, since an earlier step has changed its inputs

    def pack(self) -> int:
        return self.values << 33 | self.results << 13 | self.known << 3 | self.race << 1 | self.shallow

    @staticmethod
    def of(step: dict[str, Any]) -> Fingerprint | None:
        bits = step.get("fingerprint", 0)
        if not bits >> 33:
            return None
        return Fingerprint(bits >> 33, bits >> 13 & CHECKSUM_MAX, bits >> 3 & 0x3FF, Race(bits >> 1 & 3), bits & 1 == 1)


def fingerprint(given: Any, main: bool, known: Known, race: Race = Race.NONE, shallow: bool = False) -> Fingerprint:
    """Threads may share their lists and dicts, so these are not searched for results."""
    arguments = _arguments(given, main, known, shallow)
    values = [(path, "=" + known.stable_part(text, is_a(value, NUMBERS))) for path, value, text in arguments]

    results = _held_results(given, known, VALUES_MAX) if main and not shallow else []
    for path, value, text in arguments if main else _arguments(given, main, known, shallow=True):
        if _is_result(value, known, COUNTER_MAX if main else SHARED_INT_MAX):
            results.append((path, text))
        elif not is_a(value, NUMBERS):
            results.append((path, known.names_in(text)))

    return Fingerprint(_checksum(values), _checksum(results), known.steps, race, shallow)


def snapshot(given: Any, main: bool, known: Known) -> object:
    """Differs after a step that has changed what a later fingerprint may cover."""
    arguments = [(path, text) for path, _, text in _arguments(given, main, known, shallow=False)]
    return arguments, _held_results(given, known, VALUES_MAX if main else THREAD_VALUES_MAX)


def _arguments(given: Any, main: bool, known: Known, shallow: bool) -> list[tuple[int, Any, str]]:
    """Returns the path, the value and the text of each part."""
    parts_of = partial(immutable_contents if shallow else contents, main=main)
    parts = _walk(given, parts_of, known, VALUES_MAX if main else THREAD_VALUES_MAX)
    return [(path, value, text_of(value, TEXT_MAX // len(parts))) for path, value in parts]


def _held_results(given: Any, known: Known, most: int) -> list[tuple[int, str]]:
    parts = _walk(given, state, known, most)
    return [(path, text_of(value)) for path, value in parts if _is_result(value, known, SHARED_INT_MAX)]


def _is_result(value: Any, known: Known, counter_max: int) -> bool:
    """A small number may be a counter that only happens to equal a result."""
    return known.is_result(value) and not (is_a(value, int) and value <= counter_max)


def _walk(given: Any, parts_of: Callable[[Any], Parts], known: Known, most: int) -> list[tuple[int, Any]]:
    """Returns values with the checksums of their paths. It goes breadth first, so a long list hides no argument."""
    values = [(0, given)]
    for path, value in values:
        if len(values) == most:
            break

        with suppress(RuntimeError):  # another thread changes a dict
            for key, part in islice(parts_of(value), most - len(values)):
                name = known.stable_part(text_of(key), is_a(key, NUMBERS))
                values.append((_crc(path, "/" + name), part))

    return values


def _checksum(texts: Iterable[tuple[int, str]]) -> int:
    """Never 0."""
    parts = sorted(b"%d" % _crc(path, text) for path, text in texts if text)
    return crc32(b" ".join(parts)) % CHECKSUM_MAX + 1


def _crc(path: int, text: str) -> int:
    return crc32(text.encode(errors="replace"), path)
