"""Prints the path of this Python and its installed packages, as a line of JSON."""

import importlib.metadata
import json
import sys

found = {}
for distribution in importlib.metadata.distributions():
    try:
        name, version = distribution.metadata["Name"], distribution.version
    except Exception:  # skip a broken package
        continue
    if name and version:
        found.setdefault(name, version)  # of several versions, Python imports the first on its path

packages = [{"name": name, "version": version} for name, version in found.items()]
print()
print(json.dumps({"path": sys.executable, "packages": packages}))
