"""Handles the signals with which service managers end services.

A service manager may send them to all processes of a service, so workers get them, too. But only the
executor decides when a run ends. So a worker only notes the signal. Programs that the run has started
handle it as usual.
"""

import os
import signal
import threading

SIGNALS = (signal.SIGTERM, signal.SIGINT, signal.SIGHUP)


class ServiceSignals:
    """Sets `received` to True when such a signal comes."""

    def __init__(self):
        self.received = False
        # A handler, not SIG_IGN: programs that the code starts would inherit SIG_IGN, and then could
        # not be terminated.
        for number in SIGNALS:
            signal.signal(number, self._note)
            signal.siginterrupt(number, False)
        # A forked child, such as one of multiprocessing, must end when it gets such a signal. The
        # signals are blocked during the fork, so that none arrives before _reset has removed our handler.
        self._fork = threading.local()
        os.register_at_fork(before=self._block, after_in_parent=self._unblock, after_in_child=self._reset)

    def _note(self, *_):
        self.received = True

    def _block(self):
        self._fork.mask = signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS)

    def _unblock(self):
        signal.pthread_sigmask(signal.SIG_SETMASK, self._fork.mask)

    def _reset(self):
        for number in SIGNALS:
            if signal.getsignal(number) == self._note:
                signal.signal(number, signal.SIG_DFL)
        self._unblock()
