"""Shared memory, semaphores and queues of dead processes, which the kernel would keep.

If the processes had a user of their own, this module removes what belongs to that user. Otherwise only
resource trackers know what to remove. multiprocessing and joblib's loky start such a process with the first
object. It waits until all processes that use it have ended."""

import ctypes
import os
import signal

# POSIX objects are files in these directories. System V objects are listed in /proc/sysvipc, and
# removed by a function of libc.
_DIRECTORIES = ("/dev/shm", "/dev/mqueue")
_LISTS = (("shm", lambda libc, number: libc.shmctl(number, 0, None)),
          ("sem", lambda libc, number: libc.semctl(number, 0, 0)),
          ("msg", lambda libc, number: libc.msgctl(number, 0, None)))


def remove_all_of(mine):
    """Removes the objects of all users for whose id `mine` returns true."""
    for directory in _DIRECTORIES:
        for name in os.listdir(directory) if os.path.isdir(directory) else ():
            path = os.path.join(directory, name)
            try:
                if mine(os.lstat(path).st_uid):
                    os.unlink(path)
            except OSError:
                pass  # it is gone already
    for name, remove in _LISTS:
        try:
            with open("/proc/sysvipc/" + name) as lines:
                at = next(lines).split().index("uid")
                for line in lines:
                    fields = line.split()
                    if mine(int(fields[at])):
                        remove(ctypes.CDLL(None), int(fields[1]))
        except (OSError, ValueError):
            pass  # this kernel does not support them


def command_of(pid):
    """Returns the command line of a process. It is empty while the process starts a program, and after its end."""
    try:
        with open("/proc/%d/cmdline" % pid, "rb") as file:
            return file.read()
    except OSError:
        return b""


def is_tracker(pid):
    return b"resource_tracker" in command_of(pid)


def may_become_tracker(pid, forked):
    """Whether a process may be a resource tracker that has not started its program yet. Such a process
    blocks the signals that could end it. forked is the command line of a process that was just forked."""
    if command_of(pid) not in (b"", forked):
        return False
    try:
        with open("/proc/%d/status" % pid) as file:
            blocked = next(int(line.split()[1], 16) for line in file if line.startswith("SigBlk:"))
    except (OSError, StopIteration):
        return False
    return all(blocked >> number - 1 & 1 for number in (signal.SIGINT, signal.SIGTERM))
