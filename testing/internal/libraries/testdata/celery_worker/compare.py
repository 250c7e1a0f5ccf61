"""Compares the journals of celery worker and of Belfry. node/manual/celery.md has the same differences."""

import json
import unittest
from collections import defaultdict
from pathlib import Path
from typing import NamedTuple

MAIN = "main process"
OWN = "the task's worker"
OTHER = "another worker"


class Event(NamedTuple):
    process: str
    text: str


def stories_in(journal):
    """Returns the events by the name of their task. Those of the worker itself are under None."""
    notes = [json.loads(line) for line in Path(journal).read_text().splitlines()]
    main = next(pid for _, pid, text in notes if text == "celeryd_init")
    bodies = {(task_id, pid) for task_id, pid, text in notes if text == "body"}
    last_worker = next(pid for task_id, pid in bodies if task_id == "last")

    by_id = defaultdict(list)
    for task_id, pid, text in notes:
        if task_id or pid == main or pid == last_worker and text != "worker_process_init":
            by_id[task_id].append(Event(MAIN if pid == main else OWN if (task_id, pid) in bodies else OTHER, text))

    for pid in {pid for _, pid, _ in notes} - {main}:
        assert next(text for _, noted_by, text in notes if noted_by == pid) == "worker_process_init"
    return {task_id and task_id.partition("#")[0]: events for task_id, events in by_id.items()}


# Each difference turns a story of Celery into Belfry's. Its docstring is the reason.

def received_just_before_the_task(name, events):
    """Belfry prefetches nothing, so a process first sees a message when it runs it."""
    changed = []
    for event in events:
        if event.text == "task_prerun":
            changed.append(Event(OWN, "task_received"))
        if event.text != "task_received":
            changed.append(event)
    return changed


def each_effect_once(name, events):
    """Celery reports a hard limit and a revoke twice, and so calls errbacks twice."""
    of_worker = [event for event in events if event.process != MAIN]
    of_main = dict.fromkeys(event for event in events if event.process == MAIN)
    if not name or not of_main:
        return events
    return of_worker + sorted(of_main, key=lambda event: event.text.startswith("task_"))


def ends_in_a_worker(name, events):
    """The report of an end is an item, so it survives its executor. It begins after the task's worker has stopped."""
    worker = OWN if name == "Reject" else OTHER
    return [Event(worker, event.text) if name and event.process == MAIN else event for event in events]


def no_daemon(name, events):
    """A task may use multiprocessing."""
    return [event._replace(text="daemon: False") if event.text == "daemon: True" else event for event in events]


def replacements_share_nothing(name, events):
    """Belfry forks at any time, so all its workers are like the first ones of Celery."""
    return [event._replace(text=event.text.replace("connection: True", "connection: False")) for event in events]


def no_signal_before_a_fork(name, events):
    """The process of worker_ready does not fork. An application that connects this signal gets a warning."""
    return [event for event in events if event.text != "worker_before_create_process"]


def shutting_down_after_the_workers(name, events):
    """The executor gets the signal of the service manager, and stops the application last."""
    if name:
        return events

    of_worker = [event for event in events if event.process != MAIN]
    of_main = [event for event in events if event.process == MAIN]
    at = of_main.index(Event(MAIN, "worker_shutting_down"))
    return of_main[:at] + of_worker + of_main[at:]


DIFFERENCES = [
    received_just_before_the_task, each_effect_once, ends_in_a_worker, no_daemon, replacements_share_nothing,
    no_signal_before_a_fork, shutting_down_after_the_workers,
]


class Comparison(unittest.TestCase):
    maxDiff = None

    def test_each_story_is_celerys_except_for_the_listed_differences(self):
        on_celery = stories_in("celery.journal")
        on_belfry = stories_in("belfry.journal")

        for name, events in on_celery.items():
            for difference in DIFFERENCES:
                events = difference(name, events)
            with self.subTest(name):
                self.assertEqual(on_belfry.pop(name), events)

        # The reports are tasks of the application, so that its receivers reset the context of the task before.
        reports = {tuple(event.text.split()[0] for event in events) for events in on_belfry.values()}
        self.assertEqual(reports, {("task_received", "task_prerun", "receiver", "task_success", "task_postrun")})
