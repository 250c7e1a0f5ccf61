"""Needs a node that runs shop.py with one slot."""

import asyncio
import multiprocessing
import os
import socket
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal
from pathlib import Path

import valstorm
from valstorm.client import BelfryError, Client

import shop

PATIENCE = 120  # seconds
belfry = Client()


def journal():
    return Path("journal").read_text().splitlines()


def until(condition):
    end = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < end
        time.sleep(0.01)


async def triple(number):
    handle = await shop.triple.aenqueue(Decimal(number))
    assert await handle.aresult(PATIENCE) == 3 * number
    assert shop.triple.handle(handle.id).result() == 3 * number


class Tasks(unittest.TestCase):
    def assert_code(self, code, call, *args):
        with self.assertRaises(BelfryError) as caught:
            call(*args)
        self.assertEqual(caught.exception.code, code)

    def test_apply_stores_settings_and_schedules(self):
        function = belfry.function.get("shop.triple")
        settings = [function[name] for name in ("description", "timeout", "kill_after", "pool")]
        self.assertEqual(settings, ["Triples a price.", "5m", "30s", "math"])
        self.assertEqual(belfry.limit.get("shop.triple")["rate"], "1000/1s")
        self.assertEqual(belfry.wait(belfry.trigger.run("yearly"), PATIENCE)["result"], 3)

    def test_large_arguments_reach_tasks_and_failure_handlers(self):
        content = os.urandom(1_000_000)
        once = shop.size.using(after="1h", key="large")
        self.assertEqual(once.enqueue(content).id, once.enqueue(content).id)
        self.assertEqual(asyncio.run(shop.size.aenqueue(content)).result(PATIENCE), 1_000_000)

        shop.passes_on.enqueue(content)
        until(lambda: Path("journal").exists() and "cleaned up 1000000 bytes" in journal())

        (sent,) = (line.split()[1:] for line in journal() if line.startswith("sent "))
        self.assertEqual([shop.size.handle(id).result(PATIENCE) for id in sent], [1_000_001, 1_000_002])

    def test_numbers_and_the_order_of_keys_pass_through_the_node(self):
        numbers = shop.Numbers({9: 10**400 + 1, 2: 3.0, 5: -0.0, 1: Decimal("1.10"), 3: 5e-324, 4: 1e22})
        self.assertEqual(repr(shop.echo.enqueue(numbers).result(PATIENCE)), repr(numbers))

    def test_data_that_does_not_fit_fails_at_once(self):
        run = belfry.wait(belfry.function.run("shop.triple", data={"price": "much"}), PATIENCE)
        self.assertEqual((run["attempt"], run["error"]["type"]), (1, "InvalidArguments"))
        self.assertEqual(run["error"]["message"], "shop.triple: price is not a valid Decimal")

    def test_only_the_handle_of_the_sender_gets_a_secret_in_the_result(self):
        pin = 47110815123
        belfry.ask("secret.set", name="PIN", value=str(pin))
        numbers = shop.Numbers({1: pin})
        handle = shop.echo.enqueue(numbers)
        self.assertEqual([handle.result(PATIENCE), asyncio.run(handle.aresult())], [numbers, numbers])
        self.assertNotIn(str(pin), str(belfry.item.get(handle.id)))

        belfry.ask("user.create", id="reader", access_role="editor")
        self.assert_code("forbidden", shop.echo.using(client=Client(user="reader")).handle(handle.id).result)

    def test_a_handle_belongs_to_its_task(self):
        handle = shop.triple.using(after="1h", timeout=90).enqueue(Decimal(1))
        self.assert_code("not_found", shop.echo.handle(handle.id).cancel)
        self.assert_code("not_found", shop.triple.handle, "shop.triple")
        self.assert_code("timeout", handle.result, 0)
        self.assertEqual((handle.status(), handle.cancel("paid"), handle.cancel()), ("Queued", True, True))
        self.assertRaisesRegex(valstorm.TaskFailed, "Canceled: paid", handle.result)

    def test_an_unknown_id_is_pending_only_if_the_caller_says_so(self):
        id = "sci_" + "0" * 26
        self.assert_code("not_found", shop.triple.handle(id).status)
        self.assertEqual(shop.triple.handle(id, pending=True).status(), "Pending")
        self.assert_code("timeout", shop.triple.handle(id, pending=True).result, 0)

    def test_a_task_that_is_not_applied_names_the_remedy(self):
        self.assertRaisesRegex(BelfryError, "run belfry apply", valstorm.task(lambda: None).enqueue)

    def test_a_run_enqueues_through_its_executor_and_schedules_once(self):
        id = shop.starts.enqueue().result(PATIENCE)
        self.assertIn("scheduled_by", belfry.item.get(id))
        first, second = [line for line in journal() if line.startswith("scheduled")]
        self.assertEqual(first, second)

    def test_steps_and_calls(self):
        total, id = shop.total.enqueue([Decimal("0.10"), Decimal("0.20")]).result(PATIENCE)
        self.assertEqual((str(total), shop.triple.handle(id).result(PATIENCE)), ("0.90", 15))

    def test_a_worker_keeps_its_loop_until_a_cancel_closes_the_run_and_the_lifespan(self):
        pid = shop.worker.enqueue().result(PATIENCE)
        self.assertEqual(shop.worker.enqueue().result(PATIENCE), pid)

        handle = shop.hangs.enqueue("canceled")
        until(Path("canceled").exists)
        self.assertEqual((handle.cancel(), handle.status()), (True, "Canceled"))
        self.assertIn("cleaned up canceled", journal())
        until(lambda: f"closed {pid}" in journal())

    def test_a_worker_ends_with_its_lifespan(self):
        for task in (shop.breaks_lifespan, shop.breaks_shared_lifespan):
            self.assertNotEqual(task.enqueue().result(PATIENCE), task.enqueue().result(PATIENCE))

    def test_a_run_sees_that_a_connection_has_closed_since_the_last_run(self):
        with socket.create_server("peer", family=socket.AF_UNIX) as server:
            self.assertTrue(shop.is_connected.enqueue("peer").result(PATIENCE))
            server.accept()[0].close()
            self.assertFalse(shop.is_connected.enqueue("peer").result(PATIENCE))

    def test_loops_of_several_threads_leave_no_connections(self):
        async def status(handle):
            return await asyncio.gather(handle.astatus(), handle.astatus())

        handle = shop.triple.using(after="1h").enqueue(Decimal(1))
        before = len(os.listdir("/dev/fd"))
        with ThreadPoolExecutor(4) as pool:
            self.assertEqual(list(pool.map(lambda _: asyncio.run(status(handle)), range(12))), [["Queued"] * 2] * 12)
        self.assertLessEqual(len(os.listdir("/dev/fd")), before)

    def test_a_fork_leaves_the_connections_of_its_parent_alone(self):
        with asyncio.Runner() as runner:
            runner.run(triple(1))
            child = multiprocessing.get_context("fork").Process(target=lambda: asyncio.run(triple(2)))
            child.start()
            child.join()
            runner.run(triple(3))
        self.assertEqual(child.exitcode, 0)
