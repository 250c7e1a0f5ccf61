"""Tells Belfry's files in a data directory from those of functions. It may be their user's home."""

import os
from collections.abc import Iterator

from belfry_shim import paths

# What any release writes into a data directory: see node/datadir. Temporary files, and those moved aside, add a
# suffix after a dot. New names begin with "belfry", so that executors of earlier releases protect them, too.
_OWN = (
    "before-cluster", "certificate.pem", "cluster-init", "cluster.key", "executors.key", "local-access.json",
    "losses.json", "nats", "python", "raft", "reached", "reclaimed", "secrets.key", "snapshot", "state",
)
_OWN_PREFIXES = ("belfry", *(name + "." for name in _OWN))


def foreign(protected: list[str]) -> Iterator[str]:
    """Yields what others have put into the data directories among the protected paths. Pass real paths."""
    for directory in protected:
        if not os.path.exists(os.path.join(directory, "belfry.json")) or not os.access(directory, os.R_OK):
            continue

        own = [path for path in protected if path != directory]
        own += [os.path.realpath(os.path.join(directory, name)) for name in _OWN]  # state may be a link
        login = os.path.join(directory, ".config", "belfry")
        if os.path.exists(login):
            own.append(os.path.realpath(login))

        for name in os.listdir(directory):
            path = os.path.join(directory, name)
            if not name.startswith(_OWN_PREFIXES):
                yield from paths.around(path, own)
