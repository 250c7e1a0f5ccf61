"""Runs the same jobs on Belfry and on its peers in turns, and prints the medians as Markdown tables.

example, as root:
  bin/bench/bin/python3 -m testing.bench.real_jobs --scenarios W2 W4 --user root nobody
"""

from __future__ import annotations

import argparse
import itertools
import math
import os
import pwd
import resource
import signal
import sys
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from importlib.metadata import version

from .application import OnBelfry, OnRedis
from .arq_system import Arq
from .mock import Mock
from .processes import Processes
from .scenarios import ASYNC_SYSTEMS, SCENARIOS, SYSTEMS, Scenario
from .systems import Belfry, Celery, System
from .table import Table, number
from .turn import Incomplete, Turn


def positive(text: str) -> float:
    if not 0 < float(text) < math.inf:
        raise argparse.ArgumentTypeError(f"{text} is out of range: give a number above 0")
    return float(text)


def account(name: str) -> str:
    try:
        uid = pwd.getpwnam(name).pw_uid
    except KeyError:
        raise argparse.ArgumentTypeError(f"there is no user {name}: name one of this machine") from None

    if os.getuid() not in (0, uid):
        raise argparse.ArgumentTypeError(f"only root can start programs as {name}: use sudo")
    return name


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="python3 -m testing.bench.real_jobs",
        description=__doc__,
        epilog="scenarios:\n" + "\n".join(f"  {name:14}{scenario.about}" for name, scenario in SCENARIOS.items()),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = parser.add_argument
    add("--belfry", default="bin/belfry", metavar="FILE", help="default: bin/belfry")
    add("--scenarios", nargs="+", choices=SCENARIOS, default=list(SCENARIOS), metavar="NAME", help="default: all")
    add("--systems", nargs="+", choices=SYSTEMS, default=SYSTEMS, metavar="NAME",
        help=f"only these of a scenario's systems: {', '.join(SYSTEMS)}; default: all")
    add("--user", nargs="+", type=account, default=[pwd.getpwuid(os.getuid()).pw_name],
        help="run the systems as each of these users; default: you")
    add("--rounds", type=int, default=3, help="default: 3")
    add("--size", type=positive, default=1, help="multiplies jobs and slots: 0.05 only tries the setup")
    add("--length", type=positive, default=1, help="multiplies the length of warm phases and schedules")
    add("--timeout", type=positive, default=60, help="seconds after which a phase is given up; default: 60")

    options = parser.parse_args()
    if options.rounds < 1:
        parser.error("--rounds is too small: give at least 1")
    return options


@contextmanager
def started(scenario: Scenario, system_name: str, user: str, options: argparse.Namespace) -> Iterator[Turn]:
    """Starts a system with an empty store."""
    mock = Mock()
    code = scenario.code(system_name, mock.address)

    with closing(Processes(user)) as processes:
        system: System
        if scenario.application and system_name == "belfry":
            system = OnBelfry(processes, scenario, code, os.path.abspath(options.belfry))
        elif scenario.application:
            system = OnRedis(processes, scenario, code, system_name)
        elif system_name.startswith("belfry"):
            system = Belfry(processes, scenario, code, os.path.abspath(options.belfry), system_name in ASYNC_SYSTEMS)
        elif system_name == "arq":
            system = Arq(processes, scenario, code)
        else:
            system = Celery(processes, scenario, code, system_name)

        with closing(system):
            yield Turn(scenario, system, processes, mock, options.timeout)


def measure(name: str, options: argparse.Namespace, problems: list[str]) -> Table:
    scenario = SCENARIOS[name].scaled(options.size, options.length)
    table = Table(f"{name}: {scenario.about}")

    rounds = range(1, options.rounds + 1)
    systems = [system for system in scenario.systems if system in options.systems]
    for user, round_number, system in itertools.product(options.user, rounds, systems):
        if scenario.long_jobs and system != "belfry" and round_number > 1:
            continue  # Celery's fixed number of workers decides the result, and each turn is only a wait

        title = f"{name}, {user}, round {round_number}, {system}"
        began = time.monotonic()
        with started(scenario, system, user, options) as turn:
            try:
                turn.measure()
            except Incomplete as problem:
                problems.append(f"Incomplete: {title}: {problem}")
                print(problems[-1], file=sys.stderr)

        table.add(user, system, turn.figures)
        figures = "; ".join(f"{figure} = {number(value)}" for figure, value in turn.figures.items())
        print(f"{title} ({time.monotonic() - began:.1f} s): {figures}", file=sys.stderr)

    return table


def main() -> None:
    options = parse_options()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # so that the systems are killed

    files_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))  # each waiting job has a connection

    print("Python", sys.version)
    print(", ".join(f"{package} {version(package)}" for package in ("celery", "gevent", "arq")), end="\n\n")

    problems: list[str] = []
    for name in options.scenarios:
        table = measure(name, options, problems)
        print(table.markdown(), end="\n\n", flush=True)

    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
