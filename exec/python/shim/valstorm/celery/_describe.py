"""Describes a Celery application in Belfry's terms, for belfry apply and for executors."""

from __future__ import annotations

import sys
from contextlib import suppress
from typing import Any

from valstorm._tasks.describe import describe_types, summary_of
from valstorm._tasks.signature import signature_of
from valstorm._tasks.source import hash_of
from valstorm.celery import _aborted, _beat, _chords, _item, _settings, _stand_in, _unsent, _unsupported


def describe(app: Any) -> dict[str, Any]:
    """Needs an application whose task modules are imported. It may register further tasks."""
    app.finalize()  # add_periodic_task may wait for this
    _aborted.register(app)
    _stand_in.register(app, successor=_unsent.handle, chord=_chords.handle_failed, finished=_chords.handle_finished)
    schedules, warnings = _beat.schedules_of(app)
    conf = app.conf

    return {
        "tasks": [_describe_task(name, task) for name, task in sorted(app.tasks.items())],
        "schedules": schedules,
        "pools": sorted({_item.pool_of(queue) for queue in _settings.queues_of(app)}),
        "workers": int(conf.worker_concurrency or 0),
        "runs_per_process": int(conf.worker_max_tasks_per_child or 0),
        "memory_per_process": int(conf.worker_max_memory_per_child or 0) * 1024,
        "faults": list(_beat.faults_of(app, schedules)),
        "warnings": warnings + _unsupported.warnings_of(app),
    }


def _describe_task(name: str, task: Any) -> dict[str, Any]:
    settings = _settings.settings_of(task)
    signature = signature_of(task.run)
    is_provided = _settings.is_builtin(task) or _settings.is_ours(task)

    return {
        "name": name,
        "module": task.__module__,
        "signature": signature,
        "hash": "" if is_provided else hash_of(task.run, signature),
        "description": summary_of(task),
        "builtin": _settings.is_builtin(task),
        "settings": settings,
        "sent_pool": settings.get("pool", "default"),
        "on_abort": _settings.on_abort_of(task),
        "redelivers": bool(task.acks_late and task.reject_on_worker_lost),
        "obsolete": getattr(task, "belfry_is_obsolete", False),
        "rate": _settings.rate_of(task),
        **_describe_models(task),
    }


def _describe_models(task: Any) -> dict[str, str]:
    """With pydantic=True, Celery builds the models that the annotations name. Other annotations have no effect."""
    if "pydantic" in sys.modules:
        with suppress(Exception):  # Celery allows any annotation
            types = describe_types(task.run)
            if types["model_fields"]:
                return types
    return {}
