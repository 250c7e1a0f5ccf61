"""Kills all processes of a user with kill(-1). A process cannot escape that, even if it forks all the time.

Only a process with that user can call kill(-1) for it. One process does this for all workers, since a new
fork for each worker would take too long. It changes its effective user for a moment. Its real user is
reserved for it, so workers cannot kill it. They can slow it down: then it is replaced.
"""

import os
import select
import signal
import socket

# How long it may take to kill all processes of a user, in seconds.
KILL_MAX = 1.0


class Killer:
    """`reserved` is the id of a user that no worker has."""

    def __init__(self, reserved):
        self.reserved = reserved
        self.pid = None
        self._start()

    def kill_all_of(self, uid):
        for _ in range(2):
            if self.pid is None:
                self._start()
            if self._killed(uid):
                return
            if self.pid is not None:
                os.kill(self.pid, signal.SIGKILL)  # it is not reaped yet, so the pid is still its own
            self.gone(self.pid)

    def gone(self, pid):
        """The caller calls this when it has reaped a process. If it was the killer's process, a new one is
        started for the next kill."""
        if pid is not None and pid == self.pid:
            self.pid = None
            self.sock.close()

    def _killed(self, uid):
        try:
            self.sock.send(b"%d" % uid)
            poll = select.poll()
            poll.register(self.sock, select.POLLIN)
            return bool(poll.poll(KILL_MAX * 1000)) and self.sock.recv(1) == b"+"
        except OSError:
            return False

    def _start(self):
        self.sock, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        self.pid = os.fork()
        if self.pid == 0:
            try:
                signal.set_wakeup_fd(-1)
                fd = theirs.fileno()
                os.closerange(0, fd)
                os.closerange(fd + 1, 4096)
                self._serve(theirs)
            finally:
                os._exit(0)
        theirs.close()

    def _serve(self, sock):
        before = _pace()
        while _pace() == before:
            asked = sock.recv(16)
            if not asked:
                return  # the parent has closed its end
            os.setresuid(self.reserved, int(asked), 0)
            try:
                os.kill(-1, signal.SIGKILL)
            except OSError:
                pass  # the user has no processes
            os.setresuid(0, 0, 0)
            sock.send(b"+")


def _pace():
    return os.sched_getscheduler(0), os.getpriority(os.PRIO_PROCESS, 0), os.sched_getaffinity(0)
