"""Tells Belfry's files in a data directory from those of functions. It may be their user's home."""

import os
from collections.abc import Iterator

from belfry_shim.isolation import paths

# What any release writes into a data directory: see node/storage/datadir. Temporary files, and those moved aside, add a
# suffix after a dot. New names begin with "belfry", so that executors of earlier releases protect them, too.
_OWN = (
    ".gitignore", "before-cluster", "certificate.pem", "cluster-init", "cluster.key", "executors.key",
    "local-access.json", "losses.json", "nats", "python", "raft", "reached", "reclaimed", "secrets.key", "snapshot",
    "state",
)
_OWN_PREFIXES = ("belfry", *(name + "." for name in _OWN))


def own_paths(directory: str) -> list[str]:
    """Returns the real paths of Belfry's files in a data directory."""
    own = [os.path.realpath(os.path.join(directory, name)) for name in _OWN]  # state may be a link
    login = os.path.join(directory, ".config", "belfry")
    if os.path.exists(login):
        own.append(os.path.realpath(login))
    return own


def among(protected: list[str]) -> list[str]:
    """Returns the data directories among the protected paths."""
    return [path for path in protected if os.path.exists(path + "/belfry.json") and os.access(path, os.R_OK)]


def foreign(protected: list[str]) -> Iterator[str]:
    """Yields what others have put into the data directories among the protected paths. Pass real paths."""
    for directory in among(protected):
        own = [path for path in protected if path != directory] + own_paths(directory)
        for name in os.listdir(directory):
            path = os.path.join(directory, name)
            if not name.startswith(_OWN_PREFIXES):
                yield from paths.around(path, own)
