"""Prepares a Django project for an executor. It imports Django only for an application that uses it."""

from __future__ import annotations

import os
import sys
from importlib import import_module
from importlib.util import find_spec
from typing import Any, Callable

from valstorm._application import Application, Executor, Startup


def with_setup_if_needed(do_import: Callable[[], None]) -> None:
    """A module with models needs Django's setup first. One like wsgi.py must come first, as it chooses the settings."""
    try:
        do_import()
        return
    except Exception as error:
        if not isinstance(error, getattr(sys.modules.get("django.core.exceptions"), "AppRegistryNotReady", ())):
            raise
        if sys.modules["django.apps"].apps.loading:  # the setup itself has failed
            raise

    set_up()
    do_import()


def is_configured() -> bool:
    if "django.conf" in sys.modules and sys.modules["django.conf"].settings.configured:
        return True
    return bool(os.environ.get("DJANGO_SETTINGS_MODULE") and find_spec("django"))


def set_up() -> None:
    import django
    from django.apps import apps

    if not apps.ready:  # a second setup would configure logging again
        django.setup()


def local_zone() -> str:
    """Returns TIME_ZONE, or "" for UTC and without Django."""
    zone = import_module("django.conf").settings.TIME_ZONE if is_configured() else None
    return "" if zone in (None, "UTC", "Etc/UTC", "GMT", "Etc/GMT") else str(zone)


def has_our_backend() -> bool:
    if not find_spec("django.tasks"):  # before Django 6
        return False

    from valstorm.django._backend import backends

    return bool(backends())


def import_tasks() -> None:
    """Imports the module tasks of each installed app, and the URLconf, through which views import theirs."""
    from django.conf import settings
    from django.utils.module_loading import autodiscover_modules

    autodiscover_modules("tasks")
    if getattr(settings, "ROOT_URLCONF", None):
        import_module(settings.ROOT_URLCONF)


class Connections(Application):
    """Closes the connections that the import has opened. Workers would share them, and read each other's rows."""

    def describe(self) -> dict[str, Any]:
        return {"django_zone": local_zone()}

    def start(self, executor: Executor) -> None:
        self._close()

    def ready(self, startup: Startup) -> None:
        self._close()

    def _close(self) -> None:
        from django.core.cache import close_caches
        from django.db import connections

        close_caches()
        connections.close_all()
        for database in connections.all():
            if database.settings_dict["OPTIONS"].get("pool") and hasattr(database, "close_pool"):
                database.close_pool()
