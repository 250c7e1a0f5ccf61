"""The hashes of a task, and the warnings that belfry apply gives about its steps."""

import importlib
import sys
import tempfile
import unittest
from contextlib import contextmanager
from pathlib import Path
from unittest import mock

from belfry_shim.checks.application import findings_of
from valstorm._tasks import definition
from valstorm._tasks.shape import types_hash_of
from valstorm._tasks.source import hash_of

IMPORTS = "import dataclasses, enum, functools, time, uuid, valstorm; from typing import *\n"
ORDER = '''
class Size(enum.Enum):
    SMALL = "s"
class Address(TypedDict):
    country: Literal["de", "fr"]
@dataclasses.dataclass
class Box:
    size: Size
    to: Address
    inner: Optional["Box"]
    label: str = "fragile"
@valstorm.task(
    timeout=5)
def order(boxes: list[Box], note=None):
    return f"{len(boxes):>3}"
'''


@contextmanager
def imported(source, **others):
    with tempfile.TemporaryDirectory() as folder, mock.patch.object(sys, "path", [folder, *sys.path]):
        earlier = list(definition.registered)
        for name, text in {"shop": source, **others}.items():
            Path(folder, name + ".py").write_text(IMPORTS + text)
            sys.modules.pop(name, None)  # another test may have played a project with this name

        try:
            yield importlib.import_module("shop")
        finally:
            definition.registered[:] = earlier
            for name in ("shop", *others):
                sys.modules.pop(name, None)


class HashCase(unittest.TestCase):
    def assert_edits_change(self, read, source, *edits):
        found = []
        for old, new in (("", ""), ("", ""), *edits):
            with imported(source.replace(old, new)) as shop:
                found.append(read(shop))
        self.assertEqual(found[0], found[1])
        self.assertEqual(len(set(found)), len(edits) + 1, (source, found))


class Hashes(HashCase):
    def test_they_are_the_same_in_each_python_and_place(self):
        for old, new in (("", ""), ("class Size", "\n\nclass Size"), ("\n", "\r\n"), ("=5", "=6"), ("fragile", "top")):
            with self.subTest(new), imported(ORDER.replace(old, new)) as shop:
                task = shop.order._definition.describe()
                self.assertEqual((task["hash"], task["types_hash"]), ("a19cdf6e0d0b", "ec12779de76e"))

    def test_the_body_does_not_change_the_types(self):
        with imported(ORDER.replace(">3", ">4")) as shop:
            task = shop.order._definition.describe()
        self.assertNotEqual(task["hash"], "a19cdf6e0d0b")
        self.assertEqual(task["types_hash"], "ec12779de76e")

    def test_types_count_by_their_structure(self):
        self.assert_edits_change(
            lambda shop: types_hash_of(shop.order._definition.function), ORDER,
            ('"s"', '"xs"'), ('"fr"', '"it"'), ("label", "text"), (' = "fragile"', ""), ("note=None", "note"),
            ("TypedDict)", "TypedDict, total=False)"), ("label: str", "label: int"),
        )

    def test_a_result_type_changes_the_task_and_its_callers(self):
        source = """
@dataclasses.dataclass
class Quote:
    price: int
@valstorm.task
def quote() -> Quote: pass
@valstorm.task
def by_name(): return [quote.call() for _ in "ab"]
@valstorm.task
def by_module(): return shop.quote.step()
@valstorm.task
def other(): pass
import shop
"""
        found = []
        for text in (source, source.replace("price", "total")):
            with imported(text) as shop:
                tasks = (shop.quote, shop.by_name, shop.by_module, shop.other)
                found.append([task._definition.describe() for task in tasks])

        changed = [[key for key in old if old[key] != new[key]] for old, new in zip(*found)]
        self.assertEqual(changed, [["hash"], ["hash"], ["hash"], []])

    def test_wrappers_do_not_hide_the_code(self):
        for source in (
            "@functools.lru_cache\ndef f(): return 1",
            "def logged(g):\n def wrapper(): return g()\n return wrapper\n@logged\ndef f(): return 1",
            "class C:\n def run(self): return 1\nf = C().run",
            "class C:\n def __call__(self): return 1\nf = functools.partial(C())",
            "try: raise OSError\nexcept OSError:\n def f():\n  return 1",
            "f = lambda: 1",
        ):
            self.assert_edits_change(lambda shop: hash_of(shop.f, ""), source, ("1", "2"))

    def test_without_source_the_signature_counts(self):
        for function in (len, eval("lambda: 1")):
            self.assertNotEqual(hash_of(function, "a"), hash_of(function, "b"))


class Warnings(unittest.TestCase):
    def warnings(self, source, **others):
        return self.findings(source, **others)[1]

    def findings(self, source, **others):
        with imported(source, **others) as shop:
            folder = str(Path(shop.__file__).parent)
            tasks = [found.describe() for found in definition.registered if found.function.__module__ == "shop"]
            with mock.patch("belfry_shim.checks.application.is_own_file", lambda file: file.startswith(folder)):
                return [[text.removeprefix(folder + "/") for text in texts] for texts in findings_of(tasks)]

    def test_each_has_its_file_and_line(self):
        helpers = "def pause(): valstorm.sleep(1)\ndef token(): return uuid.uuid4()\n@valstorm.task\ndef bill(): pass"
        for body, want in {
            "with db.atomic(): valstorm.sleep(1)": "shop.py:5: a step or a wait inside this transaction",
            "with db.atomic(): flows.pause()": "shop.py:5: a step or a wait",
            "with db.atomic(): flows.bill.using(name='a').step()": "shop.py:5: a step or a wait",
            "time.time(); order.call()": "shop.py:5: time.time() gives another value",
            "flows.token(); flows.pause()": "flows.py:3: uuid.uuid4() gives another value",
            "time.sleep(600); flows.pause()": "shop.py:5: time.sleep() keeps a process",
            "await flows.bill.call()": "shop.py:5: call() cannot be awaited: write await acall()",
        }.items():
            with self.subTest(body):
                warning, = self.warnings("import flows\n@valstorm.task\nasync def order():\n " + body, flows=helpers)
                self.assertIn(want, warning)

    def test_a_missing_await_is_a_fault(self):
        for call, name in {"valstorm.aio.sleep(1)": "valstorm.aio.sleep", "f.using(name='a').acall()": "acall"}.items():
            (fault,), _ = self.findings("@valstorm.task\nasync def f():\n " + call)
            self.assertIn("shop.py:4: %s() does nothing without await" % name, fault)

    def test_a_shared_worker_rules_out_steps(self):
        warning, = self.warnings("@valstorm.task(runs_per_worker=2)\nasync def f(): await valstorm.aio.sleep(1)")
        self.assertIn("shop.py:3: f has a durable step", warning)

    def test_ordinary_code_beside_steps_gets_none(self):
        self.assertEqual([], self.warnings('''
STARTED = time.time()
@valstorm.task
def save():
    with db.atomic():
        optimizer.step(uuid.uuid4(), time.time())
        order.enqueue()
    time.sleep(600)
@valstorm.task
def order():
    save.step()
    valstorm.step("id", lambda: uuid.uuid4())
'''))
