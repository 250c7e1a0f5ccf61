"""The files of the machine that a worker can open in the levels restricted and isolated.

These are Python, the system's libraries, and the files in /etc that every user may read. Many
programs fail if a file in /etc exists but cannot be opened. See exec/python/SANDBOX.md for the reasons.
"""

import os
from collections.abc import Iterable, Iterator, Sequence

RESOLVERS = ("/run/systemd/resolve", "/run/resolvconf")  # also have sockets
READABLE = (
    "/usr", "/lib", "/lib32", "/lib64", "/bin", "/sbin", "/opt", "/nix/store", "/gnu/store", "/var/cache/fontconfig",
    # Links in /etc may lead to files outside of it. Services replace the files of RESOLVERS.
    "/etc/localtime", "/etc/resolv.conf", "/etc/ssl/certs", "/etc/pki/ca-trust/extracted", *RESOLVERS,
    # The parts of /proc about the machine, not about other processes.
    "/proc/cpuinfo", "/proc/diskstats", "/proc/filesystems", "/proc/loadavg", "/proc/meminfo", "/proc/stat", "/proc/sys",
    "/proc/uptime", "/proc/version", "/proc/vmstat",
    "/sys/devices/system", "/sys/fs/cgroup", "/sys/kernel/mm/transparent_hugepage",
    "/dev/urandom", "/dev/random", "/dev/zero",
)
WRITABLE_DEVICES = ("/dev/null", "/dev/full")

# Where the C library keeps shared memory and semaphores. Workers open them by name, but cannot
# list them.
SHARED_MEMORY = "/dev/shm"


def open_to(group, path):
    """Whether users of a group may read a path, or it does not exist."""

    def may(bit):
        info = os.stat(path)
        return info.st_mode & (bit << 3 if info.st_gid == group else bit) != 0

    try:
        if not may(0o004):
            return False
        while path != "/":
            path = os.path.dirname(path)
            if not may(0o001):
                return False
    except OSError:
        pass
    return True


def public(directory):
    """Returns paths that cover everything below a directory, except files that this process may read and
    other users may not. Without such files, it returns only the directory itself."""
    found, whole = [], True
    try:
        entries = list(os.scandir(directory))
    except OSError:
        return [directory]
    for entry in entries:
        try:
            if entry.is_symlink():
                continue
            bits = 0o005 if entry.is_dir() else 0o004
            if entry.stat().st_mode & bits != bits and os.access(entry.path, os.R_OK):
                whole = False
                continue
        except OSError:
            continue  # it was removed meanwhile
        below = public(entry.path) if entry.is_dir() else [entry.path]
        whole = whole and below == [entry.path]
        found += below
    return [directory] if whole else found


def outermost(paths):
    """Leaves out paths that lie below others. A link to a file stays, as it may change."""
    real = {path: os.path.realpath(path) for path in paths}
    below = tuple(at + "/" for at in real.values() if os.path.isdir(at))
    kept = {}
    for path, at in real.items():
        if os.path.islink(path) and not os.path.isdir(path):
            kept[path] = path
        elif not at.startswith(below):
            kept.setdefault(at, path)
    return tuple(kept.values())


def within(path: str, directories: Iterable[str]) -> bool:
    """Whether a path is one of the directories, or lies below one. It follows no links."""
    return any(path == d or path.startswith(d.rstrip("/") + "/") for d in directories)


def contains(directory: str, path: str) -> bool:
    """Whether a path is a directory or lies below it, after following links."""
    return within(os.path.realpath(path), (os.path.realpath(directory),))


def below_writable(path: str, protected: Sequence[str]) -> bool:
    """Whether this user can create files in a directory above a path, other than a protected one. Pass paths without links."""
    while path != "/":
        path = os.path.dirname(path)
        if not within(path, protected) and os.access(path, os.W_OK | os.X_OK):
            return True
    return False


def around(path: str, protected: Sequence[str]) -> Iterator[str]:
    """Yields paths that cover all that is below a path now, except the protected paths. Pass paths without links.

    Landlock can only allow a whole tree. So a directory above a protected path is replaced by its entries."""
    if within(path, protected):
        return
    if not any(within(other, (path,)) for other in protected):
        yield path
        return

    try:
        entries = [entry.path for entry in os.scandir(path) if not entry.is_symlink()]  # a rule would open a link's target
    except OSError:
        return
    for entry in entries:
        yield from around(entry, protected)
