"""Measures what a job costs when jobs arrive one at a time and run at once, beside Celery with Redis.

Each system has its default workers. The times are processor time for one job, without the job's own time.

a quick comparison of two builds:
  bin/bench/bin/python3 -m testing.bench.steady --loads 20 --kinds typed --setups up --belfry bin/belfry OTHER
"""

from __future__ import annotations

import argparse
import itertools
import os
import pwd
import signal
import sys
from contextlib import ExitStack, closing
from importlib.metadata import version

from ..real_jobs.processes import Processes
from . import report
from .loads import LOADS
from .programs import TASKS
from .setups import SETUPS
from .system import PEER, System, Variant


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="python3 -m testing.bench.steady",
        description=__doc__,
        epilog="loads:\n" + "\n".join(f"  {name:8}{load.about}" for name, load in LOADS.items()),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = parser.add_argument
    add("--belfry", nargs="+", default=["bin/belfry"], metavar="FILE",
        help="the builds to compare; the bounds apply to the first; default: bin/belfry")
    add("--loads", nargs="+", choices=LOADS, default=list(LOADS), help="default: all")
    add("--kinds", nargs="+", choices=TASKS,
        help="a Celery task, a typed task or a stored function; default: all, but only celery for 500 and memory")
    add("--setups", nargs="+", choices=SETUPS, default=SETUPS,
        help="`belfry up`, or a node with authentication and its own `belfry exec`; default: both")
    add("--rounds", type=int, default=5, help="default: 5")
    add("--length", type=float, default=1, help="multiplies the length of a turn")

    options = parser.parse_args()
    if options.rounds < 1 or not options.length > 0:
        parser.error("--rounds or --length is too small: give a number above 0")
    for program in options.belfry:
        if not os.path.isfile(program):
            parser.error(f"there is no file {program}: run `make build`, or name a build with --belfry")
    return options


def variants_of(load: str, options: argparse.Namespace) -> list[Variant]:
    choices = itertools.product(options.kinds or LOADS[load].kinds, options.setups, enumerate(options.belfry))
    return [PEER, *(Variant(kind, setup, program, build) for kind, setup, (build, program) in choices)]


def main() -> None:
    options = parse_options()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # so that the systems are killed

    print("Python", sys.version)
    print("celery", version("celery"), end="\n\n")

    misses: list[str] = []
    with ExitStack() as stack:
        user = pwd.getpwuid(os.getuid()).pw_name
        systems: dict[Variant, System] = {}

        for name in options.loads:
            variants = variants_of(name, options)
            for variant in variants:
                if variant not in systems:
                    systems[variant] = System(variant, stack.enter_context(closing(Processes(user))))

            load = LOADS[name]
            rounds = load.measure([systems[variant] for variant in variants], options.rounds, options.length)
            print(report.markdown(load.about, rounds, load.compared), end="\n\n", flush=True)
            misses += [f"Missed at {load.about}: {miss}" for bound in load.bounds for miss in bound.misses(rounds)]

    if misses:
        sys.exit("\n".join(misses))


if __name__ == "__main__":
    main()
