"""Runs the same jobs on Belfry and on Celery in turns, and prints the medians as a Markdown table.

example, as root:
  /usr/bin/python3 -m testing.bench.real_jobs --scenarios W2 W4 --user root nobody
"""

from __future__ import annotations

import argparse
import itertools
import math
import os
import pwd
import signal
import sys
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager

from .application import OnBelfry, OnRedis
from .mock import Mock
from .processes import Processes
from .scenarios import SCENARIOS, Scenario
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
    add("--systems", nargs="+", choices=["belfry", "prefork", "gevent"], default=["belfry", "prefork"], metavar="NAME",
        help="belfry, or Celery's pools prefork and gevent; default: belfry prefork")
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
    code = scenario.code(mock.address)

    with closing(Processes(user)) as processes:
        system: System
        if scenario.application and system_name == "belfry":
            system = OnBelfry(processes, scenario, code, os.path.abspath(options.belfry))
        elif scenario.application:
            system = OnRedis(processes, scenario, code, system_name)
        elif system_name == "belfry":
            system = Belfry(processes, scenario, code, os.path.abspath(options.belfry))
        else:
            system = Celery(processes, scenario, code, system_name)

        with closing(system):
            yield Turn(scenario, system, processes, mock, options.timeout)


def measure(options: argparse.Namespace, table: Table, problems: list[str]) -> None:
    rounds = range(1, options.rounds + 1)
    for name, user, round_number, system in itertools.product(options.scenarios, options.user, rounds, options.systems):
        scenario = SCENARIOS[name].scaled(options.size, options.length)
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

        table.add(f"{name}: {scenario.about}", user, system, turn.figures)
        figures = "; ".join(f"{figure} = {number(value)}" for figure, value in turn.figures.items())
        print(f"{title} ({time.monotonic() - began:.1f} s): {figures}", file=sys.stderr)


def main() -> None:
    options = parse_options()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # so that the systems are killed

    table = Table(options.systems)
    problems: list[str] = []
    try:
        measure(options, table, problems)
    finally:  # an interrupted run prints what it has
        print(table.markdown(), *problems, sep="\n\n")
    sys.exit(1 if problems else 0)


if __name__ == "__main__":
    main()
