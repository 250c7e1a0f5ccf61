import unittest

from valstorm.client import Client


class Forks(unittest.TestCase):
    def test_two_workers(self):
        belfry = Client()
        items = [belfry.enqueue("shop.look", me=me, other=other) for me, other in ("ab", "ba")]
        items = [belfry.wait(item, 120) for item in items]
        self.assertEqual([item.get("error") for item in items], [None, None])

        first, second = [item["result"] for item in items]
        distinct = first["parent"] + first["own"] + second["own"]
        self.assertCountEqual(distinct, set(distinct))
        self.assertEqual(first["same"], second["same"])
