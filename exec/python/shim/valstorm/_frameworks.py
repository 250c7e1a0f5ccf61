"""Finds the framework that runs an application."""

from valstorm._application import Application


def load(name: str) -> Application:
    """Imports the application that --app names."""
    from valstorm.celery._application import CeleryApplication

    return CeleryApplication(name)
