"""Starts the programs of a system, measures their memory, and kills them."""

from __future__ import annotations

import os
import pwd
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any

from . import waiting

START_SECONDS_MAX = 120
SAMPLE_SECONDS_MIN = 0.5
SAMPLING_SHARE_MAX = 0.02  # of one processor: a sample of 200 workers is expensive


def free_ports(count: int) -> list[int]:
    with ExitStack() as stack:
        listeners = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        ports = [listener.getsockname()[1] for listener in listeners]
    return ports


class Processes:
    """Programs that run as one user in a temporary directory, with their descendants."""

    def __init__(self, user: str) -> None:
        self.dir = Path(tempfile.mkdtemp(prefix="real-jobs-"))
        self.dir.chmod(0o755)
        self.env = {"PATH": os.environ["PATH"], "HOME": str(self.dir), "TMPDIR": str(self.dir), "LANG": "C.UTF-8"}
        self.peak_pss_mib = 0
        self._next_sample = 0.0
        self._programs: list[subprocess.Popen[bytes]] = []
        self._options: dict[str, Any] = {"cwd": self.dir, "env": self.env}

        account = pwd.getpwnam(user)
        if account.pw_uid != os.getuid():
            os.chown(self.dir, account.pw_uid, account.pw_gid)
            self._options.update(user=account.pw_uid, group=account.pw_gid, extra_groups=[])

    def start(self, command: list[str], ready: str) -> int:
        """Returns the program's pid when it has printed `ready`."""
        log = self.dir / f"{len(self._programs)}.log"
        with log.open("wb") as out:
            try:
                program = subprocess.Popen(command, stdout=out, stderr=out, **self._options)
            except OSError as error:
                sys.exit(f"{error}: install the program where each --user may execute it")
        self._programs.append(program)

        waiting.until(lambda: ready in log.read_text() or program.poll() is not None, START_SECONDS_MAX)
        if ready not in log.read_text():
            sys.exit(f"{shlex.join(command)} did not start:\n{log.read_text()[-2000:]}")
        return program.pid

    def start_with_pipes(self, command: list[str]) -> subprocess.Popen[bytes]:
        program = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0, **self._options)
        self._programs.append(program)
        return program

    def run(self, command: list[str], stdin: str = "") -> str:
        """Returns the output of a program that is no part of the measured system."""
        done = subprocess.run(command, input=stdin, capture_output=True, text=True, **self._options)
        if done.returncode:
            sys.exit(f"{shlex.join(command)} failed:\n{done.stderr[-2000:]}")
        return str(done.stdout)

    def processor_seconds(self) -> float:
        """The time that the programs have used so far, including their children that have ended."""
        ticks = 0
        for pid in self._pids():
            with suppress(OSError):  # the process has ended
                fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
                ticks += sum(map(int, fields[11:15]))  # utime, stime, cutime, cstime
        return ticks / os.sysconf("SC_CLK_TCK")

    def sample_memory(self) -> None:
        began = time.thread_time()
        self.peak_pss_mib = max(self.peak_pss_mib, pss_kib(self._pids()) // 1024)

        cost = time.thread_time() - began
        self._next_sample = time.monotonic() + max(SAMPLE_SECONDS_MIN, cost / SAMPLING_SHARE_MAX)

    def sample_memory_if_due(self) -> None:
        if time.monotonic() >= self._next_sample:
            self.sample_memory()

    def close(self) -> None:
        for program in self._programs:
            program.send_signal(signal.SIGSTOP)  # else it could start a worker that the list misses

        pids = self._pids()
        for pid in pids:
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)

        for program in self._programs:
            program.wait()
        waiting.until(lambda: not any(os.path.exists(f"/proc/{pid}/cwd") for pid in pids), 10)
        shutil.rmtree(self.dir, ignore_errors=True)

    def _pids(self) -> list[int]:
        pids = [program.pid for program in self._programs if program.returncode is None]
        return pids + [descendant for pid in pids for descendant in descendants(pid)]


def pss_kib(pids: list[int]) -> int:
    kib = 0
    for pid in pids:
        with suppress(OSError, IndexError):  # the process has ended
            kib += int(Path(f"/proc/{pid}/smaps_rollup").read_text().split("\nPss:")[1].split()[0])
    return kib


def descendants(pid: int) -> list[int]:
    children: list[int] = []
    with suppress(OSError):  # the process has ended
        for thread in Path(f"/proc/{pid}/task").iterdir():
            with suppress(OSError):
                children += map(int, (thread / "children").read_text().split())
    return children + [descendant for child in children for descendant in descendants(child)]
