import ctypes
import unittest
from functools import partial
from itertools import islice

from celery.exceptions import SoftTimeLimitExceeded
from valstorm.celery._soft_limit import SoftLimit

RESTARTS_MAX = 50


class SoftLimits(unittest.TestCase):
    def test_a_wait_in_c_that_restarts_at_each_signal_can_end(self):
        """psycopg waits for a query in this way. No Python code runs between the calls of poll."""
        poll = partial(ctypes.CDLL(None).poll, None, 0, 200)
        restarts = []

        def query():
            while True:
                restarts.extend(islice(iter(poll, 0), RESTARTS_MAX))

        self.assertRaises(SoftTimeLimitExceeded, SoftLimit().call, 0.1, query)
        self.assertLess(len(restarts), RESTARTS_MAX)
