"""The messages between the runtime and a worker: lines of JSON over two file descriptors. A third has tickets, and a
fourth takes the output that belongs to no run.

    to the worker      {"runs": [an Own of exec/wire, …], "spec", "deadline"}     see request in message.go
                       {"runs", "spec", "failure"}        tell Sentry that this run has failed in another worker
                       {"check": {"code", "files", "locked"}, "same_files": those of the last check apply}
                       {"scheduled": {"id", "run_date_time"} or {"error"}}
    from the worker    {"hello": why the worker could not start, or ""}
                       {"loaded": when the code of the function was loaded, in nanoseconds, "sentry": it has set that up}
                       {"stream": "stdout", "stderr" or "log", "log": text, "level", "extra"}
                       1, 2 or 3, and the text of a whole line: the same for stdout, stderr and log, but cheaper
                       {"schedule": {"name", "function", "at" or "after", "data", "step"}}, answered by "scheduled"
                       {"schedule": {"operation", "request_id", "data"}}, answered with "response" and "request_id"
                       {"begin": {"name", "thread"}}      a step begins; answered by "scheduled", with "stopping"
                       {"step": {"name", "result"}}       it is done; answered by "scheduled", with "step" and "deadline"
                       {"file": a FileRequest of exec/wire}    answered by "scheduled", with "file"
                       {"live": true}                     the stored steps are passed, so output counts again
                       {"progress": {"done", "total", "note"}}
                       {"checked": {"error": null or {"message", "line", "column"}}}
                       {"done": an Outcome of exec/wire, "warm": whether it can serve another run,
                        "retired": why not, "connected": whether it keeps a connection to a server,
                        "began", "ended": in nanoseconds, "next": whether it begins the next of the runs now,
                        "stderr": the last line of a failed program, if the code has captured it}
                       {"done": {}, "outdated": true, "retired"}    the run has not begun, and needs another worker

After an answer without "warm", or when the runtime closes the channel, the worker exits. Until then it may send output.
"""

import mmap
import os
import threading
from fcntl import ioctl
from os import read
from select import POLLOUT, poll
from termios import FIONREAD

from valstorm._json import compact, decode_own

MADV_WIPEONFORK = 18  # of Linux; the module mmap has no name for it
LINE_MARKS = {"stdout": b"1", "stderr": b"2", "log": b"3"}
_RESULT = b'{"warm":true,"next":%b,"connected":%b,"began":%d,"ended":%d,"done":{"result":%b}}\n'
_ZERO = bytes(4)
_JSON = (b"false", b"true")


def _unforked():
    """Returns a function that says whether this process is still the one that has called _unforked. It is called
    for each line of output, so it makes no system call: the kernel clears a page in each forked process."""
    try:
        page = mmap.mmap(-1, mmap.PAGESIZE, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS)
        page.madvise(MADV_WIPEONFORK)
    except (OSError, AttributeError):  # another system than Linux
        pid = os.getpid()
        return lambda: os.getpid() == pid
    page[0] = 1
    return lambda: page[0]


class Channel:
    """The worker's end of the channel. It is closed in forked children, so only the worker itself uses it.
    `send` may be called from any thread."""

    def __init__(self, requests, responses, tickets, background):
        self._fds = (requests, responses, tickets, background)
        os.set_blocking(tickets, False)
        self._requests = open(requests, "rb", closefd=False)
        self._ours = _unforked()
        self._lock = threading.RLock()
        self._unread = bytearray(4)  # FIONREAD writes a number here, which is faster than returning it
        self.open = True
        for fd in self._fds:
            os.set_inheritable(fd, False)
        os.register_at_fork(after_in_child=self._forked)

    def receive(self):
        """Returns the next message, or None if the runtime has closed the channel."""
        line = self._requests.readline()
        return decode_own(line.decode()) if line.endswith(b"\n") else None

    def has_arrived(self):
        """Whether a message waits. Only one thread may read meanwhile."""
        os.set_blocking(self._fds[0], False)
        try:
            return bool(self._requests.peek(1))
        finally:
            os.set_blocking(self._fds[0], True)

    def send(self, raw=None, **message):
        """Sends a message. raw adds a field to the last value in it: a pair of a name and JSON, in bytes."""
        text = compact(message).encode("utf-8", "backslashreplace")
        if raw is not None:
            text = b'%s,"%s":%s}}' % (text[:-2], *raw)
        self._write(text + b"\n")

    def send_result(self, result, began, ended, goes_on, connected):
        """Is a faster `send` for the usual end of a run: it has a result, and the worker stays warm."""
        self._write(_RESULT % (_JSON[goes_on], _JSON[connected], began, ended, result))

    def has_room(self):
        """Whether a short message can be sent without waiting."""
        pipe = poll()
        pipe.register(self._fds[1], POLLOUT)
        return bool(pipe.poll(0))

    def take_ticket(self):
        """Whether the next run of the request may begin: see series.go. It may not while output waits in the pipes 1 or 2."""
        try:
            for fd in (1, 2):
                ioctl(fd, FIONREAD, self._unread)
                if self._unread != _ZERO:
                    return False
            return bool(read(self._fds[2], 1))
        except OSError:  # the runtime has taken the tickets back
            return False

    def send_lines(self, stream, text):
        """Sends whole lines of output, in UTF-8."""
        mark = LINE_MARKS[stream]
        if text.find(b"\n") < len(text) - 1:
            text = text[:-1].replace(b"\n", b"\n" + mark) + b"\n"
        self._write(mark + text)

    def send_background(self, text):
        """Sends output to the executor's log. The runtime reads this pipe between runs, too."""
        try:
            while text:
                text = text[os.write(self._fds[3], text):]
        except OSError:
            pass  # the code has closed the descriptor

    def is_ours(self):
        """Whether this process is the worker, and not a fork of it."""
        return self.open and bool(self._ours())

    def _write(self, line):
        """Writes one or more lines. The process ends if it cannot write, as nothing else is left to do. It also ends if
        it is a forked copy of the worker: C code can fork without Python's fork handlers."""
        if not self.open or not self._ours():
            os._exit(0)
        try:
            with self._lock:
                sent = os.write(self._fds[1], line)
                while sent < len(line):
                    sent += os.write(self._fds[1], line[sent:])
        except OSError:
            os._exit(70)

    def _forked(self):
        if not self.open:  # a fork of a fork, in which the numbers may belong to other files
            return

        self.open = False
        for fd in self._fds:
            try:
                os.close(fd)
            except OSError:
                pass
