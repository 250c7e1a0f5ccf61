"""What --app finds in a module with typed tasks."""

import sys
import types
import unittest
from unittest import mock

from valstorm._frameworks import load
from valstorm._tasks import definition


class Describe(unittest.TestCase):
    def describe(self, source, name="shop"):
        earlier = list(definition.registered)
        definition.registered.clear()
        module = types.ModuleType("shop")
        sys.modules["shop"] = module
        try:
            exec("from valstorm import lifespan, task\n" + source, vars(module))
            return load(name).describe()
        finally:
            del sys.modules["shop"]
            definition.registered[:] = earlier

    def test_tasks_pools_and_schedules(self):
        described = self.describe(
            "@task(pool='mail', timeout=1.5, runs_per_worker=9, schedule=['@daily', '@weekly'])\n"
            "async def mail(to: str = 'hunter2'): pass\n"
            "app = 'a web application'", "shop:app",
        )
        task, = described["tasks"]
        self.assertEqual((task["name"], task["signature"], task["is_async"]), ("shop.mail", "to: str = ...", True))
        self.assertEqual(task["settings"], {"pool": "mail", "timeout": "1500ms", "runs_per_worker": 9})
        self.assertEqual(described["pools"], ["mail"])
        self.assertEqual([found["name"] for found in described["schedules"]], ["shop.mail @daily", "shop.mail @weekly"])

    @mock.patch("valstorm._tasks.lifespan.registered", [])
    def test_mistakes_stop_the_import(self):
        for source, message in {
            "": "shop has no tasks",
            "task('mail')": "marks a function",
            "@task\ndef f(): pass\n@task(name='shop.f')\ndef g(): pass": "two tasks have the name",
            "@task(runs_per_worker=2)\ndef f(): pass": "write async def",
            "@task\ndef f(): yield": "would never run",
            "@task\ndef f(current_user): pass": "reserved name",
            "@task\ndef f() -> complex: pass": "result has the type complex",
            "@task(schedule='@daily')\ndef f(n: int): pass": "n is missing.*of its schedule",
            "@task(schedule=60)\ndef f(): pass": "@every 5m",
            "@task(dry_run=True)\ndef f(): pass": "dry_run is not a setting",
            "class C:\n @task\n def f(self): pass": "move it out of the class",
            "@lifespan\ndef f(): pass": "does not yield",
            "@lifespan\nasync def f(app): yield": "gets no arguments",
        }.items():
            with self.subTest(source):
                self.assertRaisesRegex(Exception, message, self.describe, source)
