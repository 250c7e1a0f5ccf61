"""Messages that are too large for an item."""

import hashlib
import io
import json
import os
import unittest

import shop
from celery import chord
from records import PATIENCE, belfry, ended_runs, item, items
from valstorm.client import BelfryError

TEXT = os.urandom(600_000).hex()  # three chunks, which do not fit compressed
DIGEST = hashlib.sha256(TEXT.encode()).hexdigest()


class Large(unittest.TestCase):
    def test_only_the_large_argument_leaves_the_item(self):
        result = shop.digest.delay(TEXT, customer=7)
        self.assertEqual(result.get(PATIENCE), DIGEST)

        data = item(result)["data"]
        self.assertEqual(data["customer"], 7)
        self.assertEqual(data["text"]["belfry_value"], '1.2 MB: "%s…' % TEXT[:47])

        (listed,) = belfry.each("item.list", key=result.id + "/*", brief=True)
        self.assertRegex(listed["about"], r'^text: 1.2 MB: "\w+…, customer: 7$')

        file = io.BytesIO()
        belfry.download(data["text"], file)
        self.assertEqual(json.loads(file.getvalue()), TEXT)

    def test_each_form_of_a_message(self):
        many = {"k%d" % n: os.urandom(100).hex() for n in range(5000)}
        results = {
            "pickle": shop.digest.apply_async([TEXT], serializer="pickle"),
            "hidden": shop.digest.apply_async([TEXT], argsrepr="hidden"),
            "compressed": shop.digest.apply_async([TEXT], compression="zlib"),
            "without names": shop.app.send_task("shop.digest", [TEXT]),
            "many keywords": shop.digest.delay(TEXT, **many),
        }
        for name, result in results.items():
            self.assertEqual(result.get(PATIENCE), DIGEST, name)

    def test_an_opaque_message_lists_the_files_that_it_must_keep(self):
        kept = [{"belfry_file": "fil_01MBGRGT665DNV6G3W9BNNW82W_" + digit * 32} for digit in "ab"]
        for padding, options in [
            ("compresses well" * 30_000, {}),
            ("", {"argsrepr": "hidden", "compression": "bzip2"}),
            (TEXT, {"serializer": "pickle"}),
        ]:
            result = shop.add.apply_async([kept, [padding]], **options)
            self.assertEqual(result.get(PATIENCE)[:2], kept)
            self.assertEqual(item(result)["data"]["_celery"].get("refers_to"), kept, options)

    def test_tasks_pass_them_on(self):
        self.assertEqual((shop.add.s(TEXT, "") | shop.digest.s()).delay().get(PATIENCE), DIGEST)
        self.assertEqual((shop.add.s(1, 2) | shop.digest.si(TEXT)).delay().get(PATIENCE), DIGEST)
        self.assertEqual(chord([shop.add.s(1, 2), shop.add.s(3, 4)], shop.digest.si(TEXT))().get(PATIENCE), DIGEST)

    def test_a_retry_keeps_the_run_and_the_file(self):
        result = shop.retry_once.delay(TEXT)
        result.get(PATIENCE)

        (run,) = ended_runs(result)
        self.assertEqual(run["attempt"], 2)

    def test_a_retry_with_another_large_value_gets_an_item_that_keeps_it(self):
        result = shop.grow_and_retry.delay(TEXT)

        self.assertEqual(result.get(PATIENCE), len(TEXT) + 2)
        self.assertEqual(len({each["data"]["text"]["belfry_file"] for each in items(result.id)}), 3)

    def test_a_rerun_has_the_arguments(self):
        (run,) = ended_runs(shop.digest.delay(TEXT))

        self.assertEqual(belfry.wait(belfry.run.retry(run["id"], repeat=True), PATIENCE)["result"], DIGEST)

    def test_a_cancel_ends_a_large_chain(self):
        result = (shop.add.s(1, 2).set(countdown=3600) | shop.digest.si(TEXT)).delay()
        self.assertIn("belfry_value", item(result.parent)["data"]["_celery"]["canvas"])

        belfry.item.cancel(item(result.parent)["id"])

        result.get(PATIENCE, propagate=False)
        self.assertEqual(result.state, "REVOKED")

    def test_the_limit(self):
        with self.assertRaisesRegex(BelfryError, "too_large: .* more than 64 MiB"):
            shop.digest.apply_async([os.urandom(64 << 20)], serializer="pickle", task_id="too large")
        self.assertEqual(items("too large"), [])
