"""Compares Belfry with celery worker on Redis, and moves from one to the other. celery_way_back_test.go runs it."""

import json
import os
import socket
import subprocess
import sys
import time
import unittest
from collections import Counter
from datetime import date, datetime, timedelta, timezone
from pathlib import Path

import kombu
import redis
import shop
from celery import chord
from kombu.exceptions import OperationalError
from shop import app, flaky, gate, note
from valstorm.client import Client

PATIENCE = 120
DAY = 86400
PASSWORD = "s3cret-of-redis"

belfry = Client()
address = os.environ["REDIS"].removeprefix("redis://")
broker_url = f"redis://mover:{PASSWORD}@{address}/1"
broker = redis.Redis.from_url(f"redis://{address}/1")


def until(is_true):
    deadline = time.monotonic() + PATIENCE
    while not is_true():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.05)


def journal():
    Path("journal").touch()
    return Counter(tuple(json.loads(line)) for line in Path("journal").read_text().splitlines())


def start(*command, url=broker_url, **variables):
    environment = {**os.environ, "CELERY_BROKER_URL": url, "TMPDIR": os.getcwd(), **variables}
    return subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def start_move(*flags, module="shop", **options):
    return start("belfry", "item", "move-to-broker", "--app", module, "--python", sys.executable, *flags, **options)


def messages():
    """Takes all messages out of Redis, by their task id and queue."""
    taken = {}
    for key in broker.keys():
        while broker.type(key) == b"list":
            message = json.loads(broker.rpop(key))
            taken.setdefault((message["headers"]["id"], key), []).append(message)
    return taken


def paused():
    functions = [f["name"] for f in belfry.each("function.list") if "paused" in f]
    return functions + [trigger["name"] for trigger in belfry.each("trigger.list", active=False)]


def run_of(result, **fields):
    """Waits until the run of a task has these fields."""
    def find():
        runs = belfry.run.list(key=result.id + "/*")["records"]
        return next((run for run in runs if fields.items() <= run.items()), None)

    until(find)
    return find()


class Case(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        broker.execute_command("ACL", "SETUSER", "mover", "on", ">" + PASSWORD, "allkeys", "allchannels", "allcommands")

    def setUp(self):
        broker.flushdb()
        self.addCleanup(self.move, "--undo")

    def finish(self, process, status=0):
        output, _ = process.communicate(timeout=PATIENCE)
        self.assertEqual(process.returncode, status, output)
        self.assertNotIn(PASSWORD, output)
        return output

    def move(self, *flags, status=0, **options):
        return self.finish(start_move(*flags, **options), status)

    def start_celery(self, *arguments, **variables):
        process = start(sys.executable, "-m", "celery", "--quiet", "-A", "shop", *arguments, **variables)
        self.addCleanup(process.communicate)
        self.addCleanup(process.terminate)


class Messages(Case):
    def test_a_message_arrives_as_its_sender_made_it(self):
        eta = datetime.now(timezone.utc) + timedelta(days=1)
        day = date(2026, 1, 2) if kombu.VERSION >= (5, 3) else None  # earlier versions send dates as strings
        signatures = [
            note.s("plain", 1.0, day, to={"b": "é", "a": None}),
            note.s("options").set(queue="mail", priority=6, expires=eta + timedelta(1), time_limit=9, shadow="other"),
            note.s("headers").set(headers={"tenant": "acme"}, argsrepr="hidden"),
            note.s("pickle", {1, 2}).set(serializer="pickle", compression="bzip2"),
            note.s("compressed").set(compression="zlib"),
            note.s("canvas").set(link=[note.s("next")], link_error=[note.s("errback")], chain=[note.s("last")]),
            note.s("one queue").set(queue="web", routing_key="news.short"),
            app.signature("celery.chord_unlock", ["a group", {"task": "shop.note"}]),
            app.signature("celery.starmap", kwargs={"task": {"task": "shop.note"}, "it": [["a chunk"]]}),
            note.s("large", os.urandom(400_000).hex()),
            note.s("large pickle", os.urandom(400_000)).set(serializer="pickle"),
        ]

        with app.connection_for_write(broker_url) as connection:
            for n, signature in enumerate(signatures):
                signature.apply_async(task_id=f"sent-{n}", eta=eta, connection=connection)
                signature.apply_async(task_id=f"sent-{n}", eta=eta)
        sent = messages()

        (scheduled,) = app.control.inspect(limit=1, timeout=PATIENCE).scheduled().values()
        self.assertEqual({task["request"]["id"] for task in scheduled}, {task_id for task_id, _ in sent})

        self.assertIn("would move 11 tasks", self.move("--dry-run", module="wsgi"))
        self.assertEqual((messages(), paused()), ({}, []))
        self.assertIn(f"moved 11 tasks to redis://{address}/1", self.move())

        moved = messages()
        self.assertEqual(moved.keys(), sent.keys())
        for key, (message,) in sent.items():
            self.assert_same(moved[key][0], message)
        self.assertEqual(belfry.item.count(function="belfry.aborted.shop")["count"], 0)
        self.assertNotIn(PASSWORD, json.dumps(list(belfry.each("audit.events"))))

    def assert_same(self, moved, sent):
        expirations = [int(message["properties"].pop("expiration", 0)) for message in (moved, sent)]
        self.assertAlmostEqual(*expirations, delta=10 * PATIENCE * 1000)

        for message in (moved, sent):
            del message["properties"]["delivery_tag"]
        for header in ("replaced_task_nesting", "stamped_headers", "stamps"):  # Celery 5.2 does not have them
            sent["headers"].setdefault(header, moved["headers"][header])
        self.assertEqual(moved, sent)

    def test_each_item_has_one_message_with_its_current_pool_and_priority(self):
        note.apply_async(["both"], task_id="both", queue="web", routing_key="news.long", countdown=DAY)
        note.apply_async(["edited"], task_id="edited", priority=3, countdown=DAY)
        belfry.item.update(belfry.item.get("edited")["id"], pool="mail", priority=9)

        self.move()

        moved = {key: [copy["properties"]["priority"] for copy in copies] for key, copies in messages().items()}
        self.assertEqual(moved, {("both", b"web"): [0], ("both", b"print"): [0], ("edited", b"mail\x06\x169"): [9]})

    def test_a_retry_moves_with_its_eta_and_other_work_stays(self):
        retry = run_of(flaky.apply_async([1], task_id="flaky", priority=1), status="Queued", attempt=1)
        run_of(shop.sleeper.delay(), status="Queued", attempt=1)
        belfry.schedule("shop.typed", after="1d")
        belfry.rule.create(name="hook", subject="hook", function="shop.note", after="1d")
        belfry.message.send(subject="hook", data={"_celery": {"id": "forged", "args": ["forged"]}})
        belfry.ask("secret.set", name="TOKEN", value="tok-4711-0815")
        note.apply_async(["tok-4711-0815"], countdown=86400)
        self.addCleanup(belfry.run.cancel_many, status="Queued", moved=True)

        output = self.move()

        (key, (message,)), = messages().items()
        headers = message["headers"]
        self.assertEqual((key, headers["retries"], headers["argsrepr"][1]), (("flaky", b"celery"), 1, "2"))
        self.assertEqual(message["properties"]["priority"], 1)
        due = datetime.fromisoformat(retry["retry_at"].replace("Z", "+00:00"))
        self.assertAlmostEqual(datetime.fromisoformat(headers["eta"]), due, delta=timedelta(seconds=3))
        self.assertIn("left 1 of shop.sleeper: it waits in a step", output)
        self.assertIn("left 1 of shop.typed: it is no Celery task", output)
        self.assertIn("left 1 of shop.note: its data has _celery", output)
        self.assertIn("left 1 of shop.note: it has a secret", output)

    def test_a_moved_successor_of_a_schedule_needs_no_attention(self):
        belfry.wait(belfry.trigger.run("delayed"), PATIENCE)
        before = belfry.run.failures()

        self.assertIn("moved 1 task", self.move())

        self.assertEqual({**belfry.run.failures(), "since": ""}, {**before, "since": ""})

    def test_a_killed_move_loses_nothing_and_repeats_only_its_last_batch(self):
        for n in range(10):
            note.apply_async([n], task_id=str(n), countdown=DAY + n)

        self.move("--batch", "4", KILL_AFTER="6", status=-9)
        self.assertIn("shop.note", paused())
        self.move()

        counts = {int(task_id): len(copies) for (task_id, _), copies in messages().items()}
        self.assertEqual(counts, {n: 2 if n in (4, 5) else 1 for n in range(10)})
        self.assertEqual(sorted(paused()), ["delayed", "direct", "sent"])

    def test_an_unusable_broker_changes_nothing(self):
        last_event = belfry.cluster.status()["stream"]["last_seq"]

        for url, error in {
            broker_url.replace("mover", "stranger"): "cannot be reached",
            broker_url.replace(PASSWORD, PASSWORD + "/"): "cannot read the broker URL",
            os.environ["CELERY_BROKER_URL"]: "broker is Belfry",
        }.items():
            self.assertIn(error, self.move(url=url, status=1))
        self.assertEqual(belfry.cluster.status()["stream"]["last_seq"], last_event)


def shape(value):
    """Keeps the keys of dictionaries, and the first element of lists."""
    if isinstance(value, dict):
        return {key: shape(part) for key, part in value.items()}
    return [shape(part) for part in value[:1] if isinstance(part, dict)] if isinstance(value, list) else None


class Live(Case):
    def test_each_task_runs_once_and_celery_takes_over(self):
        failed = run_of(shop.fails_once.delay(), status="Failed")
        last = (gate.s("running") | note.si("successor"))()
        until(Path("running.began").exists)  # it has the only slot

        belfry.run.retry(failed["id"])
        for entry in ("direct", "sent"):
            belfry.trigger.run(entry)
        body = chord([note.s("member 1"), note.s("member 2").set(queue="mail")])(note.si("body"))
        later = note.apply_async(["later"], countdown=DAY)
        with app.connection_for_write() as connection:
            length = connection.default_channel.queue_declare("mail", passive=True).message_count
        self.assertEqual(length, 2)
        inspected = self.inspect()

        move = start_move()
        self.assertIn("waiting for 1 running task", move.stdout.readline())
        meanwhile = note.delay("sent during the wait")  # the running task might wait for it
        until(lambda: belfry.item.get(meanwhile.id)["status"] == "Canceled")
        Path("running").touch()
        self.finish(move)

        self.start_celery("worker", "--concurrency", "1", "--hostname", "old", "--without-mingle", "--without-gossip")
        self.assertEqual([result.get(PATIENCE) for result in (last, body)], ["successor", "body"])
        moved = ["rerun", "direct entry", "sent entry", "member 1", "member 2", "body", "successor"]
        moved.append("sent during the wait")
        until(lambda: len(journal()) > len(moved))
        self.assertEqual(journal(), Counter([("running", "belfry"), *((what, "celery") for what in moved)]))
        self.assertEqual(later.state, "PENDING")

        self.start_celery("beat", OFTEN="1")
        until(lambda: journal()["direct entry", "celery"] > 1)
        self.compare_with_celery(inspected)

    def inspect(self, connection=None):
        inspect = app.control.inspect(limit=1, timeout=PATIENCE, connection=connection)
        commands = ("active", "active_queues", "registered", "scheduled", "stats")
        return {command: next(iter(getattr(inspect, command)().values())) for command in commands}

    def compare_with_celery(self, ours):
        with app.connection_for_write(broker_url) as connection:
            gate.apply_async(["running again"], connection=connection)
            self.addCleanup(Path("running again").touch)
            until(Path("running again.began").exists)

            app.control.mailbox.producer_pool = None  # its connections lead to Belfry
            theirs = self.inspect(connection)

        for replies in (ours, theirs):
            replies["active_queues"].sort(key=lambda queue: queue["name"])
        for command in ("active_queues", "registered"):
            self.assertEqual(ours[command], theirs[command])

        for command in ("active", "scheduled"):
            self.assertEqual(shape(ours[command]), shape(theirs[command]))
        self.assertEqual([(task["name"], task["args"]) for task in ours["active"]], [("shop.gate", ["running"])])
        for field in ("id", "name", "args", "kwargs"):
            self.assertEqual(ours["scheduled"][0]["request"][field], theirs["scheduled"][0]["request"][field])

        self.assertEqual(ours["stats"].keys(), theirs["stats"].keys())
        self.assertEqual(len(ours["stats"]["pool"]["processes"]), len(theirs["stats"]["pool"]["processes"]))


class Connection(unittest.TestCase):
    def test_a_check_fails_only_without_belfry(self):
        app.connection_for_write().ensure_connection()

        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            down = "belfry://127.0.0.1:%d" % closed.getsockname()[1]

            connection = app.connection_for_write(down, transport_options={"enqueue_timeout": 0.01})
            self.assertRaises(OperationalError, connection.ensure_connection, interval_start=0)
            self.assertRaises(OperationalError, connection.ensure_connection, max_retries=0)
            self.assertRaises(OperationalError, connection.default_channel.queue_declare, "mail", passive=True)
            app.connection_for_write(down + ";" + os.environ["CELERY_BROKER_URL"]).ensure_connection(max_retries=0)
