import os
import unittest

from celery import chord, group
from shop import add, app, pay, total

from valstorm.client import BelfryError, Client

LARGE = os.urandom(300_000).hex()


class Cases(unittest.TestCase):
    def test_its_own_tasks_run(self) -> None:
        sent = [
            (add.delay(1, 2), 3),
            (add.apply_async((1, 2), argsrepr="hidden", link_error=add.si(0, 0)), 3),
            ((add.s(1, 2) | add.s(3)).delay(), 6),
            ((add.s(LARGE, "a") | add.s("b")).delay(), LARGE + "ab"),
            (add.delay("x" * 5_000_000, ""), "x" * 5_000_000),  # the leader would not inflate it
            (group(add.s(1, 2), add.s(3, 4)).delay(), [3, 7]),
            (chord([add.s(1, 2), add.s(3, 4)])(total.s()), 10),
            ((add.s(1, 1) | group(add.s(1), add.s(2)) | total.s() | add.s(1)).delay(), 8),
            (add.chunks([(1, 2), (3, 4)], 1).apply_async(), [[3], [7]]),
        ]

        for result, wanted in sent:
            self.assertEqual(result.get(timeout=120, interval=0.05), wanted)

    def test_it_revokes(self) -> None:
        result = add.apply_async((1, 2), countdown=3600)

        result.revoke()

        self.assertEqual(Client().item.get(result.id)["status"], "Canceled")

    def test_no_message_starts_another_task(self) -> None:
        for signature in [
            pay.s(),
            add.s(1, 2) | pay.s(),
            add.s(1, 2).set(link=pay.s(), argsrepr="hidden"),
            add.s(1, 2).set(link=pay.s(), compression="zlib", argsrepr="hidden"),
            add.s(1, 2).on_error(pay.s()),
            add.s(1, 2) | pay.s(LARGE),
            add.s(LARGE, "").set(link=pay.s(), argsrepr="hidden"),
            pay.s(LARGE),
            add.s(1, 2) | group(add.s(1), pay.s()) | total.s(),
            chord([add.s(1, 2), add.s(3, 4)], pay.s()),
            app.signature("celery.chord_unlock", ("group", pay.s())),
            pay.starmap([(1,)]),
        ]:
            with self.subTest(dict(signature)), self.assertRaisesRegex(BelfryError, "token"):
                signature.apply_async()
