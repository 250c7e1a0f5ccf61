"""Undoes what a run has changed in the process, so that each run finds it like the first one.

`keep` remembers the state of the process once the module of the function has loaded. `restore` restores
it after each run. Functions such as os.chdir are wrapped to note their calls, so that the state behind
them is restored only after runs that have called them. If a change cannot be undone, the worker ends.
"""

import _locale
import _signal
import _thread
import asyncio
import builtins
import decimal
import gc
import locale
import logging
import os
import random
import resource
import shutil
import signal
import socket
import sys
import tempfile
import threading
import time
import warnings
from functools import partial, wraps
from itertools import repeat
from operator import is_
from _signal import getsignal, set_wakeup_fd

from belfry_shim.descriptors import Descriptors

threads = _thread._count  # returns the number of threads besides the main one

# Functions whose effects can be undone.
_RESTORED = (
    (os, ("chdir", "fchdir", "umask", "set_blocking")),
    (signal, ("alarm", "setitimer", "pthread_sigmask", "set_wakeup_fd")),
    (_signal, ("signal", "set_wakeup_fd")),  # signal.signal calls it
    (random, ("seed", "setstate")),
)
# Functions whose effects cannot be undone. After a run that calls one, the worker ends.
_LASTING = (
    (os, ("dup2", "nice", "setpriority", "sched_setaffinity", "sched_setscheduler", "setpgid", "setpgrp", "chroot")),
    (resource, ("setrlimit", "prlimit")),
    (_thread, ("start_new_thread", "start_new")),  # returns before the thread is counted
)
_TIMERS = (signal.ITIMER_REAL, signal.ITIMER_VIRTUAL, signal.ITIMER_PROF)
_SIGNALS = sorted(signal.valid_signals())[:31]

# Settings of the interpreter: for each, the function that reads it and the one that sets it.
_SETTINGS = (
    (socket.getdefaulttimeout, socket.setdefaulttimeout),
    (partial(_locale.setlocale, locale.LC_ALL, None), partial(locale.setlocale, locale.LC_ALL)),
    (partial(getattr, logging.root.manager, "disable"), logging.disable),
    (gc.isenabled, lambda was: gc.enable() if was else gc.disable()),
    (gc.get_threshold, lambda was: gc.set_threshold(*was)),
    (sys.getrecursionlimit, sys.setrecursionlimit),
    (sys.getswitchinterval, sys.setswitchinterval),
    (sys.gettrace, sys.settrace),
    (sys.getprofile, sys.setprofile),
)
_READERS = tuple(get for get, _ in _SETTINGS)

# Attributes that code may replace.
_NAMES = (
    (sys, ("stdin", "path", "meta_path", "path_hooks", "excepthook", "displayhook", "dont_write_bytecode")),
    (os, ("environ",)),
    (tempfile, ("tempdir",)),
    (warnings, ("filters", "showwarning")),
    (logging, ("_logRecordFactory", "_warnings_showwarning")),
    (logging.root, ("level", "handlers")),
    (builtins, ("print", "open", "input")),
    (asyncio.events, ("_event_loop_policy",)),
    (threading, ("excepthook",)),
)
_OWNERS, _ATTRIBUTES = zip(*((of, name) for of, names in _NAMES for name in names))

# The kernel dates changes of directories by a clock that advances in ticks. Two changes within this many
# nanoseconds may have the same time.
_TICK = 20_000_000


class Noted:
    """Replaces a function and notes each call of it."""

    def __init__(self, notes, name, function):
        self._note, self._name, self._function = notes.add, name, function

    def __call__(self, *args, **kwargs):
        self._note(self._name)
        return self._function(*args, **kwargs)

    def __getattr__(self, name):
        return getattr(self._function, name)

    def __eq__(self, other):  # for tests such as `os.chdir in os.supports_fd`
        return other is self or other == self._function

    def __hash__(self):
        return hash(self._function)


class Process:
    """Notes which functions the code calls, and restores the process after each run."""

    def __init__(self):
        self._noted = set()  # names of the functions in _RESTORED that the run has called
        self._lasting = set()  # the same for _LASTING
        self._home = os.getcwd()  # the working directory in which runs begin
        self._temporary = os.environ["TMPDIR"]
        self._state = None  # set by keep
        for functions, notes in ((_RESTORED, self._noted), (_LASTING, self._lasting)):
            for module, names in functions:
                for name in names:
                    if hasattr(module, name):
                        setattr(module, name, Noted(notes, name, getattr(module, name)))
        for kind, names in (
            (logging.Logger, ("setLevel", "addHandler", "removeHandler", "addFilter", "removeFilter")),
            (logging.Handler, ("setLevel", "setFormatter", "addFilter", "removeFilter")),
        ):
            for name in names:
                setattr(kind, name, _noted_method(self._noted, getattr(kind, name)))

    def keep(self):
        """Remembers the state. If that fails, the worker ends after its first run."""
        try:
            self._state = _State(self._home, self._temporary, self._noted)
            self._noted &= {"set_wakeup_fd"}  # an event loop of the module has called it: the first run undoes that
            self._lasting.clear()
        except Exception:  # the module has replaced something that _State uses
            pass

    def disarm(self):
        """Stops the timers of a run."""
        if "alarm" in self._noted or "setitimer" in self._noted:
            for timer in _TIMERS:
                signal.setitimer(timer, 0)

    def restore(self):
        """Restores the state. Returns False if that is not possible. Never raises."""
        try:
            return self._state is not None and not threads() and not self._lasting and self._state.restore(self._noted)
        except BaseException:  # the code has replaced something that _State uses
            return False


class _State:
    """The state of the process once the module of the function has loaded."""

    def __init__(self, home, temporary, noted):
        self._random = random.getstate() if noted & {"seed", "setstate"} else None
        self._dir = os.getcwd()
        self._umask = os.umask(0o077)
        os.umask(self._umask)
        self._mask = signal.pthread_sigmask(signal.SIG_BLOCK, ())
        self._timers = any(signal.getitimer(timer)[0] for timer in _TIMERS)
        self._signals = list(map(getsignal, _SIGNALS))
        self._settings = [get() for get in _READERS]
        self._names = list(map(getattr, _OWNERS, _ATTRIBUTES, repeat(None)))
        self._lists = [sys.path, sys.meta_path, sys.path_hooks, warnings.filters, logging.root.handlers]
        self._contents = [held[:] for held in self._lists]
        self._environ = dict(os.environ._data)
        self._loggers = _loggers()
        self._decimal = decimal.getcontext().copy()
        self._loop = _loop()
        # Includes directories that the module has made. Relative paths are faster.
        path_of = os.path.relpath if self._dir == home else str
        self._directories = [_Directory(path_of(at), at) for top in (home, temporary) for at, _, _ in os.walk(top)]
        self._descriptors = Descriptors()

    def restore(self, noted):
        """Restores the state after a run that has called the noted functions. Returns False if that is not possible."""
        if self._timers:
            return False
        if noted:
            self._undo(noted)
        elif self._random is not None:
            random.setstate(self._random)
        if not self._unchanged():
            self._put_back()
        if "faulthandler" in sys.modules:
            sys.modules["faulthandler"].cancel_dump_traceback_later()
        decimal.setcontext(self._decimal.copy())
        if "numpy.random" in sys.modules:
            sys.modules["numpy.random"].seed()
        if self._loop is not None:
            vars(asyncio.events._event_loop_policy._local).update(self._loop)
            if self._loop.get("_loop") is not None and self._loop["_loop"].is_closed():
                return False
        return all(map(_Directory.restore, self._directories)) and self._descriptors.few_are_open()

    def _unchanged(self):
        """Whether `_put_back` has nothing to do, as after most runs."""
        return (
            all(map(is_, map(getattr, _OWNERS, _ATTRIBUTES, repeat(None)), self._names))
            and ([get() for get in _READERS], self._lists, os.environ._data) == (self._settings, self._contents, self._environ)
        )

    def _put_back(self):
        for (get, put), was in zip(_SETTINGS, self._settings):
            if get() != was:
                put(was)
        for of, name, was in zip(_OWNERS, _ATTRIBUTES, self._names):
            if getattr(of, name, None) is not was:
                setattr(of, name, was)
        for held, was in zip(self._lists, self._contents):
            if held != was:
                if held is warnings.filters:
                    warnings.resetwarnings()  # makes the module forget what it has derived from the filters
                held[:] = was
        if os.environ._data != self._environ:  # _data is a dict, so comparing it is fast
            for name in list(os.environ):
                del os.environ[name]
            for name, was in self._environ.items():
                os.environ[os.fsdecode(name)] = os.fsdecode(was)
            time.tzset()

    def _undo(self, noted):
        if "logging" in noted:
            _configure(_loggers(), self._loggers)
        os.chdir(self._dir)
        os.umask(self._umask)
        if "set_blocking" in noted:
            for fd in (1, 2):
                os.set_blocking(fd, True)  # programs lose output if it is not
        set_wakeup_fd(-1)
        for number, was in zip(_SIGNALS, self._signals):
            if getsignal(number) != was:
                signal.signal(number, was)
        signal.pthread_sigmask(signal.SIG_SETMASK, self._mask)
        if self._random is not None:
            random.setstate(self._random)
        elif "seed" in noted or "setstate" in noted:
            random.seed()
        noted.clear()


class _Directory:
    """A directory in which each run finds the same files."""

    def __init__(self, here, path):
        self._here = here  # its path from the working directory in which runs begin
        self._path = path
        self._files = set(os.listdir(path))
        self._mode = os.stat(path).st_mode
        self._changed = None

    def restore(self):
        """Removes the files that the run has added. Returns False if it has removed any."""
        now = os.stat(self._here)
        if now.st_mode != self._mode:
            os.chmod(self._path, self._mode)
        if now.st_mtime_ns == self._changed:
            return True
        found = set(os.listdir(self._path))
        for name in found - self._files:
            path = os.path.join(self._path, name)
            if os.path.isdir(path) and not os.path.islink(path):
                shutil.rmtree(path)
            else:
                os.unlink(path)
        _forget_temporary()
        changed = os.stat(self._path).st_mtime_ns
        self._changed = changed if changed < time.time_ns() - _TICK else None
        return found >= self._files


def _forget_temporary():
    """Makes multiprocessing forget the directory of its sockets if that was removed."""
    process = sys.modules.get("multiprocessing.process")
    config = getattr(process and process.current_process(), "_config", {})
    if not os.path.isdir(config.get("tempdir") or "."):
        del config["tempdir"]


def _noted_method(notes, method):
    @wraps(method)
    def noted(self, *args, **kwargs):
        notes.add("logging")
        return method(self, *args, **kwargs)

    return noted


def _loop():
    """Returns asyncio's record of the current event loop, in case the module has made one for its runs."""
    policy = getattr(asyncio.events, "_event_loop_policy", None)
    return None if policy is None else dict(vars(policy._local))


def _loggers():
    """Returns the configuration of each logger, by name."""
    found = {None: _logger(logging.root)}
    for name, logger in logging.root.manager.loggerDict.items():
        if isinstance(logger, logging.Logger):
            found[name] = _logger(logger)
    return found


def _logger(logger):
    handlers = [(handler, handler.level, handler.formatter, handler.filters[:]) for handler in logger.handlers]
    return logger.level, logger.propagate, logger.disabled, handlers, logger.filters[:]


def _configure(found, loggers):
    """Restores the configuration of loggers. Loggers that the run has created are reset."""
    for name, now in found.items():
        # Libraries give their loggers a NullHandler, which stays.
        nothing = [handler for handler in now[3] if isinstance(handler[0], logging.NullHandler)]
        was = loggers.get(name, (logging.NOTSET, True, False, nothing, []))
        if now == was:
            continue
        logger = logging.getLogger(name)
        level, logger.propagate, logger.disabled, handlers, logger.filters[:] = was
        logger.setLevel(level)
        logger.handlers[:] = [handler for handler, _, _, _ in handlers]
        for handler, level, formatter, filters in handlers:
            handler.level, handler.formatter, handler.filters[:] = level, formatter, filters
