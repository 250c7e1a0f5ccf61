"""A backend for django.tasks, which needs Django 6:

    TASKS = {"default": {"BACKEND": "valstorm.django.Backend"}}
"""

from valstorm.django._backend import Backend

__all__ = ["Backend"]
