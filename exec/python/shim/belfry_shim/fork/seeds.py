"""Gives each fork its own random numbers, as if it had done the import itself. Python does that only for `random`."""

from __future__ import annotations

import pickle
import random
import sys
from functools import wraps
from typing import Any

from belfry_shim.fork.objects import Objects

_ENTROPY_BYTES = 16  # that numpy draws for a generator without a seed


class Seeds:
    """Until `stop`, it records which generators get their seed from the system. The others keep their state."""

    def __init__(self) -> None:
        self._is_unseeded: dict[int, bool] = {}  # by the id of a random.Random
        self._entropy: set[int] = set()
        self._of_python: list[random.Random] = []
        self._of_numpy: list[Any] = []

        self._originals = [
            (owner, name, getattr(owner, name))
            for owner, name in [(random.Random, "seed"), (random.Random, "setstate"), (random, "_urandom")]
        ]
        self._record(*[original for _, _, original in self._originals])

    def search(self, objects: Objects) -> None:
        if any(self._is_unseeded.values()):
            self._of_python = [found for found in objects.of("random", "Random") if self._is_unseeded.get(id(found))]
        self._of_numpy = list(filter(self._has_system_seed, objects.of("numpy.random", "BitGenerator")))

    def stop(self) -> None:
        for owner, name, original in self._originals:
            setattr(owner, name, original)
        self._entropy.clear()

    def renew(self) -> None:
        for generator in self._of_python:
            random.Random.seed(generator)

        for bits in self._of_numpy:
            if bits is _global_of_numpy():
                sys.modules["numpy.random"].seed()  # also drops a normal value that it has in store
            else:
                bits._seed_seq.__init__()  # spawn derives further generators from it
                bits.state = type(bits)(bits._seed_seq).state

    def _has_system_seed(self, bits: Any) -> bool:
        entropy = getattr(bits._seed_seq, "entropy", None)
        is_of_system = isinstance(entropy, int) and entropy in self._entropy
        if not is_of_system or not type(bits).__module__.startswith("numpy."):
            return False

        # Another state may have been assigned, as in the copy of a seeded generator.
        return bits is _global_of_numpy() or _stream_of(bits) == _stream_of(type(bits)(bits._seed_seq))

    def _record(self, seed: Any, setstate: Any, urandom: Any) -> None:
        @wraps(seed)
        def noted_seed(generator: random.Random, a: Any = None, version: int = 2) -> None:
            seed(generator, a, version)
            self._is_unseeded[id(generator)] = a is None

        @wraps(setstate)
        def noted_setstate(generator: random.Random, state: Any) -> None:
            setstate(generator, state)
            self._is_unseeded[id(generator)] = False

        def noted_urandom(size: int) -> bytes:
            drawn: bytes = urandom(size)
            if size == _ENTROPY_BYTES:
                self._entropy.add(int.from_bytes(drawn, "big"))
            return drawn

        setattr(random.Random, "seed", noted_seed)
        setattr(random.Random, "setstate", noted_setstate)
        setattr(random, "_urandom", noted_urandom)


def _stream_of(bits: Any) -> object:
    """The default generator has a constant that follows from its seed. Others can be compared only before a draw."""
    return bits.state["state"].get("inc") or pickle.dumps(bits.state)


def _global_of_numpy() -> Any:
    return sys.modules["numpy.random"].mtrand._rand._bit_generator
