"""Recognizes the objects of database libraries, without importing any."""

import sys


def is_instance(value: object, module: str, *classes: str) -> bool:
    loaded = sys.modules.get(module)
    return any(isinstance(value, getattr(loaded, name, ())) for name in classes)


def is_django(value: object) -> bool:
    """Whether it is django.db.connection, or one of django.db.connections."""
    is_proxy = is_instance(value, "django.utils.connection", "ConnectionProxy")
    return is_proxy or is_instance(value, "django.db.backends.base.base", "BaseDatabaseWrapper")
