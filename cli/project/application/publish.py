"""Imports a Celery application, and publishes jobs to its broker. Each request and response is one line of JSON."""

import json
import os
import shutil
import signal
import sys
import traceback
from itertools import takewhile
from typing import Any

PREFIX = "belfry-response "  # of a response; Python's start may have printed other lines

COMMAND = os.getppid()


def is_command_alive() -> bool:
    return os.getppid() == COMMAND


def main() -> None:
    module, source_root, _ = sys.argv[1:]
    sys.argv = ["belfry"]
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # after Ctrl-C, the command finishes its batch

    # The application must neither read the requests nor print among the responses.
    requests = open(os.dup(0), "rb")
    responses = open(os.dup(1), "w", encoding="ascii")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)

    def respond(response: dict[str, Any]) -> None:
        print("\n" + PREFIX + json.dumps(response), file=responses, flush=True)

    from valstorm._frameworks import load  # the copy beside this file

    sys.path[:1] = [os.getcwd(), source_root]
    try:
        load(module, any_broker=True)
    except BaseException as error:  # settings may call sys.exit
        respond({"error": failure(module, error)})
        return

    app = celery_app(module)
    if app is None:
        respond({"error": f"{module} has no Celery application: name it as for celery -A, such as shop.celery"})
        return

    from valstorm.celery._publisher import Publisher

    publisher = Publisher(app)
    respond(publisher.describe())
    for line in requests:
        request = json.loads(line)
        if "jobs" in request:  # a killed command cancels nothing, so each further message would be sent twice
            jobs = takewhile(lambda _: is_command_alive(), request["jobs"])
            respond(publisher.publish(jobs, request["dry_run"]))
        else:
            respond(publisher.connect())


def failure(module: str, error: BaseException) -> str:
    modules = [frame.f_globals.get("__name__") for frame, _ in traceback.walk_tb(error.__traceback__)]
    if "kombu.utils.url" in modules:  # the error may quote a part of the password
        return "kombu cannot read the broker URL: check its form, and write a / in a password as %2F"

    advice = "fix the application, set the variables that it needs, or name its Python with --python"
    summary = f"{type(error).__name__}: {error}".partition("\n")[0]
    return f"{module} cannot be imported: {summary}; {advice}\n{traceback.format_exc()}"


def celery_app(module: str) -> Any:
    if "celery" not in sys.modules:
        return None

    from valstorm.celery._application import find

    return find(module, any_broker=True)


if __name__ == "__main__":
    try:
        main()
    except BaseException:  # such as the broken pipe of a killed command
        traceback.print_exc()

    if not is_command_alive():  # else the command cleans up
        shutil.rmtree(os.path.dirname(__file__), ignore_errors=True)
    os._exit(0)  # threads of the application must not keep us waiting
