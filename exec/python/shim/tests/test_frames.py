"""A replay reads the stacks of other threads."""

import subprocess
import sys
import unittest
from pathlib import Path

# To free a threading.local, Python takes the lock that sys._current_frames holds.
COLLECTING = """
import gc, threading
from concurrent.futures import ThreadPoolExecutor
from valstorm import step
from valstorm.testing import play

def execute(_):
    with ThreadPoolExecutor(4) as pool:
        return sum(pool.map(lambda n: step("step %d" % n, int, n), range(8)))

gc.callbacks.append(lambda *_: threading.local())
gc.set_threshold(1)
print(play(execute).result, gc.isenabled())
"""


class Frames(unittest.TestCase):
    def test_garbage_collection_does_not_deadlock_steps_in_threads(self):
        shim = Path(__file__).parent.parent
        output = subprocess.check_output([sys.executable, "-Bc", COLLECTING], cwd=shim, text=True, timeout=120)
        self.assertEqual(output, "28 True\n")
