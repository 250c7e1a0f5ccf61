import json
import os
import socket
import threading
import time
import unittest
import uuid
from contextlib import contextmanager
from contextvars import ContextVar
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, HTTPServer
from unittest import mock

import kombu
import valstorm.celery
from celery import chord, group, signals
from kombu.exceptions import OperationalError
from valstorm import _batch, _trace
from valstorm.client import BelfryError
from valstorm.client._session import Session

import shop
from records import PATIENCE, belfry, ended_runs, item, items

NODE = os.environ["CELERY_BROKER_URL"].removeprefix("belfry://")
UNKNOWN_FIELD = b'{"error": {"code": "invalid", "message": "unknown field", "field": "stop_at_error"}}'

without_timer = mock.patch.object(_batch, "LINGER", 1000)


def members(count, **options):
    """Their tasks stay queued, unless an option says otherwise."""
    return [shop.add.s(n, 0).set(**{"task_id": str(uuid.uuid4()), "countdown": 3600, **options}) for n in range(count)]


def unknown():
    return shop.app.signature("shop.unknown", task_id=str(uuid.uuid4()))


def stored(signatures):
    return [len(items(signature.id)) for signature in signatures]


@contextmanager
def requests():
    """Gives the operations with which this process stores items."""
    with mock.patch.object(Session, "enqueue", autospec=True, side_effect=Session.enqueue) as enqueue:
        operations = []
        yield operations
        operations.extend(call.args[1].verb for call in enqueue.call_args_list)


@contextmanager
def receiving(signal, receiver):
    signal.connect(receiver, weak=False)  # after a dead receiver, Celery's sender would miss all new ones
    try:
        yield
    finally:
        signal.disconnect(receiver)


class Groups(unittest.TestCase):
    @without_timer
    def test_a_group_needs_few_requests_and_keeps_its_order(self):
        sent = [signature.set(task_id="ordered-%d" % n) for n, signature in enumerate(members(501))]
        with requests() as operations:
            group(signature for signature in sent).apply_async()

        self.assertEqual(operations, ["item.create_many", "item.create"])
        records = sorted(belfry.each("item.list", key="ordered-*"), key=lambda record: record["id"])
        self.assertEqual([record["name"] for record in records], [signature.id for signature in sent])

    @without_timer
    def test_chords_chains_chunks_and_nested_groups_run(self):
        add = shop.add
        for work, wanted in [
            (chord([add.s([1], [2]), add.s([3], [4])], add.s([5])), [[1, 2], [3, 4], 5]),
            (group(add.s(1, 1) | add.s(1), group(add.s(2, 2), add.s(3, 3))), [3, 4, 6]),
            (add.chunks([(1, 2), (3, 4)], 1), [[3], [7]]),
        ]:
            with self.subTest(wanted):
                with requests() as operations:
                    result = work.apply_async()
                self.assertEqual((result.get(PATIENCE), operations), (wanted, ["item.create_many"]))

    def test_a_group_in_a_run(self):
        ids = shop.fan_out.delay(20).get(PATIENCE)

        records = [belfry.wait(record, PATIENCE) for id in ids for record in items(id)]
        self.assertEqual(len({record["scheduled_by"] for record in records}), 1)
        self.assertEqual([record["result"] for record in records], list(range(20)))

    def test_members_after_a_refused_one_are_not_stored(self):
        with self.assertRaises(BelfryError) as alone:
            unknown().apply_async()

        sent = [*members(2), unknown(), *members(2)]
        with self.assertRaises(BelfryError) as in_group:
            group(sent).apply_async()

        self.assertEqual((in_group.exception.args, stored(sent)), (alone.exception.args, [1, 1, 0, 0, 0]))

    def test_a_generator_may_wait_for_earlier_members_and_catch_its_own_refusals(self):
        sent = members(4, countdown=None)

        def generate():
            yield from sent

            end = time.monotonic() + PATIENCE
            while not items(sent[0].id):
                self.assertLess(time.monotonic(), end)
                time.sleep(0.01)

            self.assertRaises(BelfryError, unknown().apply_async)

        self.assertEqual(group(generate()).apply_async().get(PATIENCE), [0, 1, 2, 3])


class Signals(unittest.TestCase):
    def test_they_follow_the_storing(self):
        sent = [*members(3), unknown(), *members(1)]
        seen = []

        def note(headers=None, task_id=None, **_):
            seen.append(len(items(task_id or headers["id"])))

        with receiving(signals.after_task_publish, note), receiving(signals.task_sent, note):
            self.assertRaises(BelfryError, group(sent).apply_async)

        self.assertEqual(seen, [1] * 6)

    def test_a_receiver_may_send(self):
        sent = members(3)
        further = members(3)
        unsent = list(further)

        def send_another(headers, **_):
            if headers["id"] in [signature.id for signature in sent]:
                unsent.pop().apply_async()

        with receiving(signals.after_task_publish, send_another):
            group(sent).apply_async()

        self.assertEqual(stored(sent + further), [1] * 6)

    def test_each_member_has_its_own_span(self):
        """The receivers do what those of OpenTelemetry do."""
        span = ContextVar("span", default="caller")
        tokens = {}
        parents = []

        def begin(headers, **_):
            parents.append(span.get())
            tokens[headers["id"]] = span.set("00-%s-%016x-01" % (headers["id"].replace("-", ""), 1))

        def end(headers, **_):
            span.reset(tokens[headers["id"]])
            del tokens[headers["id"]]

        sent = members(3)
        with receiving(signals.before_task_publish, begin), receiving(signals.after_task_publish, end):
            with mock.patch.object(_trace, "span_context", lambda: {"traceparent": span.get()}):
                group(sent).apply_async()

        self.assertEqual((parents, tokens, span.get()), (["caller"] * 3, {}, "caller"))
        for signature in sent:
            self.assertIn(signature.id.replace("-", ""), item(signature)["trace"]["traceparent"])


@without_timer
class Blocks(unittest.TestCase):
    def test_a_loop_needs_one_request(self):
        with requests() as operations, valstorm.batch() as batch:
            results = [shop.add.delay(n, n) for n in range(3)]
            results.append(group(shop.add.s(1, 2), shop.add.s(3, 4)).delay())

        self.assertEqual((operations, batch.stored), (["item.create_many"], 5))
        self.assertEqual([result.get(PATIENCE) for result in results], [0, 2, 4, [3, 7]])

    def test_results_and_revokes_do_not_wait_for_its_end(self):
        with valstorm.batch():
            self.assertEqual(shop.add.delay(1, 2).get(PATIENCE), 3)
            self.assertEqual(group(shop.add.s(1, 2)).delay().get(PATIENCE), [3])

            result = members(1)[0].delay()
            result.revoke()
        self.assertEqual(item(result)["status"], "Canceled")

    def test_a_caught_refusal_fails_the_rest(self):
        sent = [*members(1), unknown(), *members(2)]
        with self.assertRaisesRegex(BelfryError, "no task"), valstorm.batch() as batch:
            results = [signature.delay() for signature in sent[:3]]
            self.assertRaisesRegex(BelfryError, "no task", results[2].get, PATIENCE)
            self.assertRaisesRegex(BelfryError, "no task", sent[3].delay)

        self.assertEqual((stored(sent), batch.stored), ([1, 0, 0, 0], 1))

    def test_an_exception_keeps_the_earlier_calls(self):
        sent = members(2)
        with self.assertRaises(ZeroDivisionError), valstorm.batch():
            for signature in sent:
                signature.delay()
            1 / 0

        self.assertEqual(stored(sent), [1, 1])

    def test_a_task_may_retry_and_replace_itself(self):
        result = shop.leave_batch.delay()

        self.assertEqual(result.get(PATIENCE), 3)
        first = ended_runs(result)[0]
        children = [record for record in belfry.each("item.list") if record.get("scheduled_by") == first["id"]]
        self.assertEqual((first["attempt"], len(children)), (2, 3))


class Proxy(BaseHTTPRequestHandler):
    """Loses the response to the first batch, after its tasks have ended. Their keys are free again by then."""

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        is_batch = self.path.endswith("create_many")
        if is_batch and self.server.has_lost and self.server.then_old_leader:
            return self.respond(400, UNKNOWN_FIELD)

        headers = {name: self.headers[name] for name in ("Content-Type", "Belfry-Request-Id")}
        node = HTTPConnection(NODE)
        node.request("POST", self.path, body, headers)
        response = node.getresponse()
        answer = response.read()
        node.close()

        if self.server.has_lost:
            return self.respond(response.status, answer)

        for record in json.loads(answer)["results"]:
            belfry.wait(record, PATIENCE)
        self.server.has_lost = True

    def respond(self, status, body):
        head = b"HTTP/1.1 %d Status\r\nConnection: close\r\nContent-Length: %d\r\n\r\n" % (status, len(body))
        self.wfile.write(head + body)


@without_timer
class Outages(unittest.TestCase):
    def send_to(self, address, sent, timeout=PATIENCE):
        connection = kombu.Connection("belfry://%s:%d" % address, transport_options={"enqueue_timeout": timeout})
        group(sent).apply_async(producer=shop.app.amqp.Producer(connection))

    def test_without_a_node_the_call_fails(self):
        with socket.socket() as closed, self.assertRaisesRegex(OperationalError, "was not stored"):
            closed.bind(("127.0.0.1", 0))
            self.send_to(closed.getsockname(), members(2), timeout=0.1)

    def test_a_lost_response_gives_one_item_each(self):
        for then_old_leader in (False, True):
            with self.subTest(then_old_leader), HTTPServer(("127.0.0.1", 0), Proxy) as proxy:
                proxy.has_lost = False
                proxy.then_old_leader = then_old_leader
                threading.Thread(target=proxy.serve_forever, args=[0.01], daemon=True).start()

                sent = members(3, countdown=None, expires=3600)
                self.send_to(proxy.server_address, sent)
                proxy.shutdown()

                self.assertEqual(stored(sent), [1, 1, 1])
