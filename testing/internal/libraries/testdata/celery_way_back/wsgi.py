"""Like Django's module of this name, it has no Celery object."""

from shop import note  # noqa: F401
