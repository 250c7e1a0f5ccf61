import json
import os
import socket
import threading
import unittest
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, HTTPServer
from unittest import mock

import kombu
from celery import Celery
from celery.exceptions import ImproperlyConfigured
from kombu.common import Broadcast
from kombu.exceptions import OperationalError
from kombu.utils import json as kombu_json
from valstorm._frameworks import load
from valstorm.celery import _stand_in, _transport
from valstorm.client import BelfryError

import shop
from records import PATIENCE, belfry, ended_runs, item, items

URL = os.environ["CELERY_BROKER_URL"]


def send_by(url, options=None, **call):
    options = {"enqueue_timeout": PATIENCE, **(options or {})}
    return shop.add.apply_async((1, 2), connection=kombu.Connection(url, transport_options=options), **call)


def other_app(**settings):
    return Celery("other", set_as_current=False, fixups=[], changes=settings)


class Arguments(unittest.TestCase):
    def test_they_are_stored_by_name(self):
        result = shop.add.delay((1,), y=(2,))
        stored = item(result)
        envelope = stored["data"].pop("_celery")

        self.assertEqual((stored["name"], stored["data"]), (result.id, {"x": [1], "y": [2]}))
        self.assertEqual(list(envelope), ["id", "app", "headers", "properties", "positional"])
        self.assertEqual([*envelope["headers"], *envelope["properties"]], ["origin", "reply_to"])

    def test_they_arrive_as_through_any_broker(self):
        calls = [
            ([1, 2, 3], {"z": 1, "a": {"z": 1, "a": 2}}),
            ([], {"z": 1, "first": 2}),
            ([], {"z": 1, "current_user": 2, "_celery": 3, "a": 4}),
            ([[2**64 + 1, 10**400, 1.0, -0.0, 1e-320, 0.1 + 0.2]], {}),
            ([float("nan"), float("inf")], {}),
            ([Decimal("19.90"), datetime(2030, 1, 2, tzinfo=timezone.utc)], {}),
            (["\0 \u2028 é 😀 <"], {"": 1}),
            (["\ud800"], {}),
            ([{1: "a", "1": "b"}], {}),
            *(([0, json.loads("[" * depth + "]" * depth)], {}) for depth in (97, 98, 150)),
            (["compressible" * 100_000], {}),
        ]
        if kombu.VERSION >= (5, 3):
            calls.append(([b"text", b"\xff"], {}))

        for args, kwargs in calls:
            expected = ascii(tuple(kombu_json.loads(kombu_json.dumps([args, kwargs]))))
            with self.subTest(expected[:100]):
                self.assertEqual(shop.echo.apply_async(args, kwargs).get(PATIENCE), expected)

    def test_a_sender_needs_only_the_name_of_the_task(self):
        with mock.patch.dict(shop.app.tasks), mock.patch("valstorm.celery._sender.apps", lambda: [shop.app]):
            del shop.app.tasks["shop.add"]
            result = shop.app.send_task("shop.add", (1, 2))

        self.assertEqual(item(result)["data"]["_celery"]["args"], [1, 2])
        self.assertEqual(result.get(PATIENCE), 3)

    def test_serializers_and_compression_apply(self):
        for compression in (None, "bzip2"):
            for serializer, expected in {"json": [1, 2], "pickle": (1, 2)}.items():
                result = shop.add.apply_async([(1,), (2,)], serializer=serializer, compression=compression)
                self.assertEqual(result.get(PATIENCE), expected)

    def test_the_worker_enforces_accept_content(self):
        kombu.serialization.register("other", json.dumps, json.loads, "application/x-other")
        (run,) = ended_runs(shop.add.apply_async((1, 2), serializer="other"))
        self.assertEqual(run["error"]["type"], "ContentDisallowed")

    def test_hidden_ones_are_not_displayed_in_a_retry_or_a_chain_either(self):
        by_position = shop.retry_once.si("swordfish").set(argsrepr="hidden")
        by_name = shop.retry_once.si(secret="swordfish").set(kwargsrepr="hidden")
        result = (shop.add.si(1, 2) | by_position | by_name).delay()
        result.get(PATIENCE)

        stored = items(result.id) + items(result.parent.id) + items(result.parent.parent.id)
        stored += ended_runs(result) + ended_runs(result.parent)
        self.assertIn("Celery retry 1", json.dumps(stored))
        self.assertNotIn("swordfish", json.dumps(stored))


class Options(unittest.TestCase):
    def test_they_become_fields_of_the_item(self):
        eta = datetime(datetime.now().year + 2, 1, 1, 9, 0, 0, 1, timezone(timedelta(hours=9)))
        options = {"eta": eta, "expires": eta + timedelta(hours=1), "priority": 7, "queue": "Mail.v2", "time_limit": 30}
        stored = item(shop.add.apply_async((1, 2), **options))

        fields = [stored[name] for name in ("run_date_time", "start_within", "priority", "pool", "timeout")]
        self.assertEqual(fields, ["%d-01-01T00:00:00.001Z" % eta.year, "1h", 7, "Mail.v2", "30s"])

    def test_a_built_in_task_gets_the_time_limit_of_the_application(self):
        self.assertEqual(item(shop.add.starmap([(1, 2)]).apply_async())["timeout"], "1h")

    def test_a_time_limit_without_effect_gets_a_warning(self):
        with self.assertWarnsRegex(UserWarning, "above 7 days"):
            shop.add.apply_async((1, 2), time_limit=8 * 86400)

    def test_priorities_can_count_as_on_redis(self):
        self.assertEqual(item(send_by(URL, {"priority_order": "low_first"}, priority=7))["priority"], -7)

    def test_an_expired_task_never_runs(self):
        for options in ({"expires": -5}, {"countdown": 7200, "expires": 3600}):
            stored = item(shop.add.apply_async((1, 2), **options))
            self.assertEqual(belfry.wait(stored, PATIENCE)["status"], "Canceled")

    def test_the_request_has_them(self):
        names = ("tenant", "shadow", "argsrepr", "received", "delivery_info")
        result = shop.request.apply_async(names, headers={"tenant": [7]}, shadow="alias", queue="mail", priority=3)

        delivery = {"exchange": "", "routing_key": "mail", "priority": 3, "redelivered": False}
        self.assertEqual(result.get(PATIENCE), [[7], "alias", repr(names), "alias", delivery])

    def test_an_exchange_gives_an_item_to_each_matching_queue(self):
        for key, pools in {"feed.add": ["feeds"], "feed.delete": ["audit", "feeds"]}.items():
            result = shop.add.apply_async((1, 2), exchange="news", routing_key=key)
            self.assertEqual(sorted(stored["pool"] for stored in items(result.id)), pools)


class Refusals(unittest.TestCase):
    def test_a_refused_call_stores_nothing(self):
        calls = {
            "too many arguments, headers": {"headers": {"large": "x" * 300_000}},
            "run belfry apply": {"name": "shop.unknown"},
            "no queue has the routing key": {"exchange": "news", "routing_key": "other"},
            "does not broadcast": {"queue": Broadcast("all")},
            "send a task to each queue": {"queue": kombu.Queue("each", kombu.Exchange("each", "fanout"))},
            "use direct or topic": {"queue": kombu.Queue("q", kombu.Exchange("by-header", "headers"))},
        }
        for text, call in calls.items():
            with self.subTest(text), self.assertRaisesRegex((BelfryError, NotImplementedError), text):
                shop.app.send_task(**{"name": "shop.echo", "task_id": "refused", **call})
        self.assertEqual(items("refused"), [])

    def test_other_messages_than_tasks(self):
        with self.assertRaisesRegex(NotImplementedError, "task_protocol = 2"):
            other_app(task_protocol=1).send_task("shop.echo")
        with self.assertRaisesRegex(NotImplementedError, "only Celery tasks"):
            kombu.Connection(URL).Producer().publish({}, routing_key="orders")
        with mock.patch.dict(os.environ, CELERY_RESULT_BACKEND="rpc://"):
            with self.assertRaisesRegex(NotImplementedError, "set result_backend"):
                other_app().send_task("shop.echo")

    def test_consumers(self):
        with self.assertRaisesRegex(NotImplementedError, "belfry exec --app"):
            kombu.Connection(URL).SimpleQueue("celery").get(timeout=PATIENCE)
        with self.assertRaisesRegex(SystemExit, "belfry exec --app"):
            other_app().WorkController()

    def test_a_bad_url_does_not_show_its_token(self):
        host = URL.removeprefix("belfry://")
        for url in ("belfry://swordfish@%s", "belfry://:swordfish@%s,other:1", "belfry://%s?token=swordfish"):
            with self.assertRaisesRegex(BelfryError, "the broker URL") as raised:
                send_by(url % host)
            self.assertNotIn("swordfish", str(raised.exception))

    def test_a_refused_token_shows_its_place_in_the_url(self):
        refusal = BelfryError("unauthorized", "a token is needed")  # this node needs none
        with mock.patch("valstorm.client._session.Session.enqueue", side_effect=refusal):
            self.assertRaisesRegex(BelfryError, "belfrys://:TOKEN@", send_by, URL)

    def test_belfrys_needs_tls(self):
        with self.assertRaisesRegex(BelfryError, "does not encrypt"):
            send_by(URL.replace("belfry:", "belfrys:"))

    def test_another_broker_gets_a_warning(self):
        self.addCleanup(shop.app.set_current)
        self.addCleanup(shop.app.set_default)
        shop.other = other_app()
        with mock.patch.dict(os.environ, CELERY_BROKER_URL="memory://"):
            warnings = load("shop:other").describe()["warnings"]
        self.assertIn("does not name Belfry", warnings[0])

    def test_an_unsent_part_of_a_canvas_names_the_other_broker_as_the_cause(self):
        app = other_app()
        _stand_in.register(app)
        with mock.patch.dict(os.environ, CELERY_BROKER_URL="memory://"):
            with self.assertRaisesRegex(ImproperlyConfigured, "does not name Belfry.*belfry://HOST:PORT"):
                _stand_in.create(app, {"successor": {}}, "json", {}, "next")


class LosesFirstResponse(BaseHTTPRequestHandler):
    """A proxy. It loses the response only after the task has ended, so that the item's key is free again."""

    def do_POST(self):
        self.server.tokens.append(self.headers["Authorization"])
        headers = {name: self.headers[name] for name in ("Content-Type", "Belfry-Request-Id")}
        node = HTTPConnection(URL.removeprefix("belfry://"))
        node.request("POST", self.path, self.rfile.read(int(self.headers["Content-Length"])), headers)
        body = node.getresponse().read()
        node.close()

        belfry.wait(json.loads(body), PATIENCE)
        if len(self.server.tokens) > 1:
            self.wfile.write(b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %d\r\n\r\n" % len(body) + body)


class Outages(unittest.TestCase):
    def closed_url(self):
        closed = socket.socket()
        self.addCleanup(closed.close)
        closed.bind(("127.0.0.1", 0))
        return "belfry://%s:%d" % closed.getsockname()

    def test_without_a_node_the_call_fails(self):
        with self.assertRaisesRegex(OperationalError, "was not stored"):
            send_by(self.closed_url(), {"enqueue_timeout": 0.1})

    def test_the_next_node_takes_over(self):
        self.assertEqual(send_by(self.closed_url() + ";" + URL).get(PATIENCE), 3)

    def test_a_lost_response_gives_one_item(self):
        with HTTPServer(("127.0.0.1", 0), LosesFirstResponse) as proxy:
            proxy.tokens = []
            threading.Thread(target=proxy.serve_forever, args=[0.01], daemon=True).start()
            result = send_by("belfry://:a%%2Fb@%s:%d" % proxy.server_address)
            proxy.shutdown()

        self.assertEqual(proxy.tokens[:2], ["Bearer a/b"] * 2)
        self.assertEqual(len(items(result.id)), 1)

    def test_a_retry_of_kombu_gives_one_item(self):
        publish = _transport.Channel.basic_publish
        errors = [_transport.Transport.connection_errors[0]("lost")]

        def publish_and_fail_once(*args, **options):
            publish(*args, **options)
            if errors:
                raise errors.pop()

        with mock.patch.object(_transport.Channel, "basic_publish", publish_and_fail_once):
            self.assertEqual(len(items(send_by(URL).id)), 1)
