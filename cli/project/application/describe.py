"""Imports an application, and writes its description or its error into a file."""

import json
import os
import sys
import traceback
from typing import Any


def failure(error: BaseException) -> dict[str, Any]:
    report = traceback.TracebackException.from_exception(error)
    hidden = (os.path.dirname(__file__), "<frozen importlib")  # our own files are temporary
    report.stack[:] = [frame for frame in report.stack if not frame.filename.startswith(hidden)]

    return {"error": f"{type(error).__name__}: {error}", "traceback": "".join(report.format())}


def main() -> None:
    module, source_root, result_file = sys.argv[1:]
    sys.argv = ["belfry"]

    from belfry_shim.checks.application import findings_of  # the copies beside this file
    from valstorm._frameworks import load

    sys.path[:1] = [os.getcwd(), source_root]
    try:
        description = load(module).describe()
        description["tasks"] = [task for task in description["tasks"] if not task.get("obsolete")]

        faults, warnings = findings_of(description["tasks"])
        description["faults"] = description.get("faults", []) + faults
        description["warnings"] += warnings
        result = json.dumps({"description": description})
    except BaseException as error:  # settings may call sys.exit
        result = json.dumps(failure(error))

    with open(result_file, "w", encoding="utf-8") as file:
        file.write(result)
    os._exit(0)  # threads of the application must not keep us waiting


if __name__ == "__main__":
    main()
