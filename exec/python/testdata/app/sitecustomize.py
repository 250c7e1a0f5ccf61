"""Replaces Celery with a test double. An application is a module with TASKS, and maybe DESCRIPTION and on(event)."""

import importlib
import sys
import types


class Application:
    def __init__(self, name):
        self.module = importlib.import_module(name)
        self.on = getattr(self.module, "on", lambda event: None)

    def describe(self):
        tasks = [{"name": name} for name in self.module.TASKS]
        return {"tasks": tasks, "pools": ["default"], **getattr(self.module, "DESCRIPTION", {})}

    def run(self, task, data):
        return self.module.TASKS[task](**data)

    def __getattr__(self, event):
        return lambda *_: self.on(event)


sys.modules["valstorm.celery._application"] = types.SimpleNamespace(CeleryApplication=Application)
