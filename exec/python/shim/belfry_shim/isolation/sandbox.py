"""The levels of isolation. Each level includes the restrictions of the one before it.

    none        a worker has all rights of the executor
    process     It has its own session and directory, and cannot gain privileges. The numbers of
                its processes and open files are limited, and it writes no core dumps.
                Where this level stands in for restricted, Landlock denies it Belfry's own files.
    restricted  It has its own user without capabilities (if the executor is root).
                Landlock: it reads only what paths.py lists, writes only to its own directory and
                to shared memory, and signals only its own processes. sandbox_gaps.go says what
                older versions of Landlock leave out.
                seccomp: it cannot use system calls that bypass these restrictions.
    isolated    It has its own namespaces: no network, and it sees only its own processes.

A forked process enters its level itself, and cannot leave it. For the constants of the kernel, see
landlock(7), seccomp(2) and capabilities(7).
"""

import os
import resource
import signal
import stat
import struct
import sys
from collections.abc import Iterator

from belfry_shim.isolation import mounts, paths, seccomp, user
from belfry_shim.isolation.allowed import Allowed
from belfry_shim.isolation.libc import ctypes, libc as _libc, reason
from belfry_shim.process import limits

LEVELS = ("none", "process", "restricted", "isolated")

PR_SET_PDEATHSIG, PR_SET_DUMPABLE, PR_SET_KEEPCAPS, PR_SET_SECCOMP = 1, 4, 8, 22
PR_SET_CHILD_SUBREAPER, PR_SET_NO_NEW_PRIVS, PR_CAP_AMBIENT = 36, 38, 47
PR_CAP_AMBIENT_RAISE = 2
PR_CAPBSET_DROP = 24
CAP_DAC_READ_SEARCH = 2
CAP_LAST = 40
SECCOMP_MODE_FILTER = 2

CLONE_NEWUTS, CLONE_NEWIPC = 0x04000000, 0x08000000
CLONE_NEWUSER, CLONE_NEWPID, CLONE_NEWNET = 0x10000000, 0x20000000, 0x40000000


class Sandbox:
    """The part of the sandbox that is the same for all workers of a parent.

    If `own_user` is not None, each worker has a user of its own. The ids of these users begin after
    `own_user`, in a block of `own_users` ids. Their group is `group`.

    `read` and `write` are paths that the operator opens to functions. If only root can read one of them,
    or Python, it is in `private`. Workers then keep root's right to read all files, and only Landlock limits
    what they read. Paths are opened anew for each worker, as files may have been replaced.

    `protected` are Belfry's own files. Only Landlock keeps workers with the executor's user from them. If
    `protect_process` is true, it also does so at the level process. `exposed` has for each level those that
    stay open, because functions may create files above them or, from restricted on, read a directory above them.
    """

    def __init__(self, own_user, own_users, group, read, write, protected, protect_process):
        self.own_user = own_user
        self.own_users = own_users
        self.group = group
        self.name = user.name_of(os.getuid())
        python = tuple(p for p in sys.path if p) + (sys.prefix, sys.base_prefix)
        self.private = [] if own_user is None else [path for path in (*read, *write, *python) if not paths.open_to(group, path)]
        self.read_all = bool(self.private)
        # Workers with users of their own cannot read private files in /etc anyway.
        etc = paths.public("/etc") if own_user is None or self.read_all else ("/etc",)
        self.readable = paths.outermost((*paths.READABLE, *etc, *python, *read))
        self.writable = tuple(write)
        for path in (*self.readable, *self.writable):
            if paths.contains("/proc", path):
                _pin(path)
        self.abi = _landlock_abi()
        self.filter = seccomp.filter_for(os.uname().machine) if _libc is not None else None

        self.own_files = protected
        self.protected = protected if own_user is None else []
        self.above_protected = {path for path in self.readable for at in self.protected if paths.contains(path, at)}
        self.needed = (*python, *read)  # readable even in a protected directory, where the shim usually is
        # Version 1 refuses every move between directories, and code at the level process may rely on those.
        self.protect_process = protect_process and own_user is None and self.abi >= 2

        real = [os.path.realpath(path) for path in self.protected]
        granted = [path for path in self.protected if any(paths.contains(directory, path) for directory in write)]
        reachable = [path for path, at in zip(self.protected, real) if path in granted or paths.below_writable(at, real)]
        readable = [path for path in self.protected if any(paths.contains(above, path) for above in (*self.above_protected, *write))]
        self.exposed = {"process": reachable, "restricted": readable, "isolated": readable}
        self.allowed = None  # set in a worker that the level process keeps from protected paths

    def tried(self):
        """Tries each level. Returns for each why it cannot be entered, or "". A level that fails is tried
        a second time, because the machine may have been busy."""
        found = {"none": ""}
        for level in LEVELS[1:]:
            found[level] = self._tried(level) and self._tried(level)

        if found["process"] and self.protect_process:  # a container may report Landlock, and refuse its use
            self.protect_process = False
            return self.tried()
        return found

    def protected_at(self, level: str) -> list[str]:
        """Returns the real paths that the level process denies, or that --read and --write cannot open at a higher one.
        Links may change, as those of Kubernetes' secrets do."""
        if level in ("restricted", "isolated"):
            return [os.path.realpath(path) for path in self.own_files]
        if level == "process" and self.protect_process:
            return [os.path.realpath(path) for path in self.protected if path not in self.exposed[level]]
        return []

    def current(self) -> bool:
        """Whether the rules of this worker still fit the files of the machine."""
        return self.allowed is None or self.allowed.current()

    def _tried(self, level):
        r, w = os.pipe()
        pid = os.fork()
        if pid == 0:
            try:
                # Only namespaces need a further process, which our parent adopts. At the other levels it would
                # be our child, and the kernel would kill it when we exit.
                if level == "isolated" and fork(level):
                    os._exit(0)
                self.enter(level, "/", self.own_user, {}, 64, 64, 0)
                os.write(w, b"+")
            except BaseException as err:
                os.write(w, (str(err) or repr(err)).encode())
            finally:
                os._exit(0)
        os.close(w)
        said = os.read(r, 4096).decode()  # "" if the process ended without a result
        os.close(r)
        os.waitpid(pid, 0)
        return "" if said == "+" else said or "it cannot be entered"

    def enter(self, level, dir, uid, env, processes, files, file_size):
        """Puts this process into a level, which it cannot leave. Raises OSError if that fails."""
        rank = LEVELS.index(level)
        os.setsid()
        limits.prefer_for_oom_kill()
        if rank > 1:
            self._mount(level, dir, uid, env.get("HOME"))
        os.chdir(env.get("HOME", dir))
        if rank > 0:
            os.environ.clear()
        os.environ.update({**user.variables(self.name if rank < 2 or uid is None else None), **env})
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        if rank == 0:
            _tie_to_parent()
            return
        _need_ctypes()
        if file_size > 0:
            resource.setrlimit(resource.RLIMIT_FSIZE, (file_size, file_size))
        protected = self.protected_at(level) if level == "process" else []
        if rank > 1:
            rules = self._prepare(dir)
        elif protected:
            rules = self._prepare_all_but(dir, protected)
        resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))
        if rank > 1 and uid is not None:
            self._become(uid)
        if uid is None:
            processes += _processes_of(os.getuid()) + limits.OTHER_PROCESSES
        limits.lower(resource.RLIMIT_NPROC, processes)
        _tie_to_parent()
        _prctl(PR_SET_NO_NEW_PRIVS, 1)
        if rank > 1:
            if uid is None:
                _capabilities(0)
            _restrict(rules)
            self._filter_calls()
        elif protected:
            _restrict(rules)

    def _mount(self, level, dir, uid, home):
        """Hides the sockets of services from isolated workers, and gives programs the name of a worker's own
        user."""
        _need_ctypes()
        if level == "isolated":
            mounts.hide((dir, *self.writable, *(path for path in self.readable if path not in paths.RESOLVERS)))
        if uid is None or home is None:
            return
        try:
            if level != "isolated":
                mounts.separate()
            mounts.introduce(user.NAME, uid, self.group, home, dir)
        except OSError:
            pass  # in a container without CAP_SYS_ADMIN, the user has no name

    def _prepare(self, dir):
        """Returns the descriptor of a new Landlock ruleset."""
        if self.abi < 1:
            raise OSError("the kernel has no Landlock")
        handled = _ALL[min(self.abi, len(_ALL) - 1)]
        attr = struct.pack("=QQQ", handled, 0, _SCOPES)
        size = 24 if self.abi >= 6 else 8  # older kernels only accept the first field
        ruleset = _create_ruleset(attr, size, 0)
        read = _EXECUTE | _READ_FILE | _READ_DIR
        for path in self.readable:
            _allow(ruleset, path, read & handled)
        _pin("/proc/self")
        _allow(ruleset, "/proc/self", read & handled)
        write = _READ_FILE | _WRITE_FILE | _TRUNCATE
        for path in paths.WRITABLE_DEVICES:
            _allow(ruleset, path, write & handled)
        _allow(ruleset, paths.SHARED_MEMORY, (write | _MAKE_REG | _REMOVE_FILE) & handled)
        for path in (dir if dir != "/" else "/dev/null", *self.writable):
            _allow(ruleset, path, handled & ~(_MAKE_CHAR | _MAKE_BLOCK))
        return ruleset

    def _readable_but(self, protected: list[str]) -> Iterator[str]:
        """Yields the readable paths without the protected ones, such as a data directory below /opt."""
        for path in self.readable:
            if path in self.above_protected:
                yield from paths.around(os.path.realpath(path), protected)
            else:
                yield path

        if self.above_protected:
            yield from (path for path in self.needed if paths.within(os.path.dirname(os.path.realpath(path)), protected))

    def _prepare_all_but(self, dir: str, protected: list[str]) -> int:
        """Returns the descriptor of a Landlock ruleset that denies as little as possible besides the protected paths."""
        handled = _ALL[min(self.abi, len(_ALL) - 1)] & ~(_EXECUTE | _READ_DIR | _IOCTL_DEV)
        ruleset: int = _create_ruleset(struct.pack("=Q", handled), 8, 0)

        self.allowed = Allowed(protected)
        for path in self.allowed.entries:
            try:
                _allow(ruleset, path, handled)
            except OSError:
                pass  # such as a stale mount, which must not stop every run

        # These may lie in a protected directory, or in one that cannot be listed.
        for path in self._readable_but(protected):
            _allow(ruleset, path, _READ_FILE)
        for path in (dir, *self.writable):
            _allow(ruleset, path, handled)
        return ruleset

    def _become(self, uid):
        """Changes the user, and gives up all capabilities, except the one to read all files if `read_all`
        is set."""
        for capability in range(CAP_LAST + 1):
            if capability != CAP_DAC_READ_SEARCH or not self.read_all:
                _libc.prctl(PR_CAPBSET_DROP, capability, 0, 0, 0)  # an unknown number does no harm
        if self.read_all:
            _prctl(PR_SET_KEEPCAPS, 1)
        os.setgroups([])
        os.setresgid(self.group, self.group, self.group)
        os.umask(0o002)  # so that workers can change each other's files in shared directories
        os.setresuid(uid, uid, uid)
        _capabilities(1 << CAP_DAC_READ_SEARCH if self.read_all else 0)
        if self.read_all:  # also for programs that the code starts, such as Python
            _prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_DAC_READ_SEARCH)
        _prctl(PR_SET_DUMPABLE, 1)  # else /proc/self would belong to root

    def _filter_calls(self):
        if self.filter is None:
            raise OSError("no list of system calls for %s" % os.uname().machine)
        _prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, ctypes.addressof(self.filter[0]))


def fork(level):
    """Forks like os.fork. For the level isolated, the child gets namespaces of its own.

    Only a child of the process that creates a PID namespace is in it. So a process in between creates the
    namespaces, forks the child, and ends. The child becomes ours, because we are its subreaper."""
    if level != "isolated":
        return os.fork()
    r, w = os.pipe()
    gate, held = os.pipe()
    between = os.fork()
    if between == 0:
        try:
            os.close(r)
            os.close(held)
            _unshare()
            child = os.fork()
            if child == 0:
                os.close(w)
                # Wait until the child is ours. Else the end of the process in between would kill it, as a
                # worker ends with its parent.
                os.read(gate, 1)
                os.close(gate)
                return 0
            os.write(w, b"%d" % child)
        except OSError as err:
            os.write(w, b"!" + str(err).encode())
        os._exit(0)
    os.close(w)
    os.close(gate)
    said = os.read(r, 4096)
    os.close(r)
    os.waitpid(between, 0)
    os.close(held)
    if not said[:1].isdigit():
        raise OSError(said[1:].decode() or "no namespaces")
    return int(said)


def _unshare():
    _need_ctypes()
    flags = mounts.CLONE_NEWNS | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWPID | CLONE_NEWNET
    uid, gid = os.getuid(), os.getgid()
    if uid != 0:
        flags |= CLONE_NEWUSER
    if _libc.unshare(flags) != 0:
        raise OSError("no namespaces: %s" % reason())
    if uid != 0:
        for name, text in (("setgroups", "deny"), ("uid_map", "%d %d 1" % (uid, uid)), ("gid_map", "%d %d 1" % (gid, gid))):
            with open("/proc/self/" + name, "w") as file:
                file.write(text)
    mounts.detach()
    mounts.memory(paths.SHARED_MEMORY, "1777")  # it ends with the namespace


def _need_ctypes():
    if _libc is None:
        raise OSError("this Python has no ctypes, which sandboxes need")


def subreaper():
    """Makes this process adopt its orphaned descendants: they become its children."""
    if _libc is not None and sys.platform == "linux":
        _libc.prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)


def children():
    """Returns the children of this process. The list is empty if the system does not provide one."""
    try:
        with open("/proc/self/task/%d/children" % os.getpid()) as file:
            return [int(pid) for pid in file.read().split()]
    except OSError:
        return []


def _tie_to_parent():
    """Makes the kernel kill this worker when its parent ends. The worker also adopts its orphans."""
    subreaper()
    die_with_parent()


def die_with_parent():
    if _libc is not None and sys.platform == "linux":
        _libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL, 0, 0, 0)


def _processes_of(uid):
    """Counts the processes and threads of a user."""
    count = 0
    for name in os.listdir("/proc") if os.path.isdir("/proc") else ():
        try:
            if name.isdigit() and os.stat("/proc/" + name).st_uid == uid:
                count += os.stat("/proc/%s/task" % name).st_nlink - 2
        except OSError:
            pass  # it has ended
    return count


def _prctl(option, *args):
    if _libc.prctl(option, *(args + (0,) * (4 - len(args)))) != 0:
        raise OSError("prctl %d: %s" % (option, reason()))


def _syscall(number, *types):
    """Returns a function for a system call that libc has no function for. types are those of its arguments."""
    call = _libc["syscall"]  # each access makes a new object, so it can have its own types
    call.argtypes, call.restype = (ctypes.c_long,) + types, ctypes.c_long

    def made(*args):
        got = call(number, *args)
        if got < 0:
            raise OSError("system call %d: %s" % (number, reason()))
        return got

    return made


def _capabilities(mask):
    """Sets effective, permitted and inheritable capabilities."""
    header = struct.pack("=Ii", 0x20080522, 0)
    low, high = mask & 0xFFFFFFFF, mask >> 32
    data = struct.pack("=6I", low, low, low, high, high, high)
    if _libc.capset(header, data) != 0:
        raise OSError("capset: %s" % reason())


# Landlock.

if _libc is not None:
    _create_ruleset = _syscall(444, ctypes.c_char_p, ctypes.c_size_t, ctypes.c_uint)
    _add_rule = _syscall(445, ctypes.c_int, ctypes.c_int, ctypes.c_char_p, ctypes.c_uint)
    _restrict_self = _syscall(446, ctypes.c_int, ctypes.c_uint)
_PATH_BENEATH = 1

_EXECUTE, _WRITE_FILE, _READ_FILE, _READ_DIR = 1 << 0, 1 << 1, 1 << 2, 1 << 3
_REMOVE_FILE, _MAKE_CHAR, _MAKE_REG, _MAKE_BLOCK = 1 << 5, 1 << 6, 1 << 8, 1 << 11
_TRUNCATE, _IOCTL_DEV = 1 << 14, 1 << 15
_OF_FILES = _EXECUTE | _WRITE_FILE | _READ_FILE | _TRUNCATE | _IOCTL_DEV
# All rights that a version of Landlock handles, by version. Version 5 added device ioctls.
_ALL = (0, 0x1FFF, 0x3FFF, 0x7FFF, 0x7FFF, 0xFFFF)
_SCOPES = 3  # abstract sockets and signals stay within the sandbox


def _landlock_abi():
    if _libc is None or sys.platform != "linux":
        return 0
    try:
        return _create_ruleset(None, 0, 1)
    except OSError:
        return 0


def _allow(ruleset, path, rights):
    try:
        fd = os.open(path, os.O_PATH | os.O_CLOEXEC)
    except OSError:
        return  # it does not exist
    try:
        if not stat.S_ISDIR(os.fstat(fd).st_mode):
            rights &= _OF_FILES
        _add_rule(ruleset, _PATH_BENEATH, struct.pack("=Qi", rights, fd), 0)
    finally:
        os.close(fd)


def _pin(path: str) -> None:
    """Keeps an entry of /proc open until this process ends. When memory is short, the kernel forgets unused entries.
    It then makes them again with new inodes, which no rule allows."""
    try:
        os.open(path, os.O_PATH | os.O_CLOEXEC)
    except OSError:
        pass  # it does not exist


def _restrict(ruleset):
    _restrict_self(ruleset, 0)
    os.close(ruleset)
