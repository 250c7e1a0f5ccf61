"""Main file of the parent of all workers. It sends a hello, then forks workers.

The runtime starts it as `python -s -X utf8 worker.py SOCKET < CONFIG`. SOCKET is the number of an
inherited file descriptor, CONFIG is JSON. Every Python 3 must be able to run this file, so that a
Python that is too old can still report its version.

The parent of an application's workers starts as `python worker.py SOCKET MODULE TEMPORARY_DIR`.
"""

import os
import sys


def hello(fd, more=""):
    version = "%d.%d.%d" % sys.version_info[:3]
    executable = (sys.executable or "").replace("\\", "\\\\").replace('"', '\\"')
    text = '{"python":"%s","executable":"%s"%s}' % (version, executable, more)
    os.write(fd, text.encode("utf-8", "replace"))


if __name__ == "__main__":
    fd = int(sys.argv[1])
    if sys.version_info < (3, 9):
        hello(fd)
        sys.exit(1)
    sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
    if len(sys.argv) > 2:
        from belfry_shim import app_parent
        app_parent.main(fd, *sys.argv[2:])

    sys.dont_write_bytecode = True  # workers cannot write to the shim's directory
    from belfry_shim import parent
    parent.main(fd, sys.stdin.read(), hello)
