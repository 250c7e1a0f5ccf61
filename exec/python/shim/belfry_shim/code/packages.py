"""Switches a worker to the virtual environment with the packages of its function.

The worker is a fork, so it cannot start that environment's Python. It does here what such a start would do.
"""

from __future__ import annotations

import os
import site
import sys


def adopt(environment: str) -> None:
    """Replaces the packages of the executor's Python. Call it inside the sandbox: it runs .pth files.

    The shim stays first in sys.path, and valstorm is imported already. So an installed valstorm is never used."""
    theirs = site.getsitepackages()
    first = min((n for n, path in enumerate(sys.path) if path in theirs), default=len(sys.path))
    dropped = tuple(path + os.sep for path in sys.path[first:])  # with what their .pth files have added
    del sys.path[first:]
    for name, module in list(sys.modules.items()):
        if str(getattr(module, "__dict__", {}).get("__file__")).startswith(dropped):
            del sys.modules[name]
    sys.meta_path[:] = [finder for finder in sys.meta_path if getattr(finder, "__module__", "sys") in sys.modules]
    sys.prefix = sys.exec_prefix = environment
    sys.executable = os.path.join(environment, "bin", "python")
    site.PREFIXES[:] = [environment]
    for directory in site.getsitepackages():
        if os.path.isdir(directory):
            site.addsitedir(directory)
