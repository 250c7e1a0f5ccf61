"""A Django application with django-celery-beat."""

import os

from celery import Celery

os.environ["DJANGO_SETTINGS_MODULE"] = "settings"

app = Celery("shop")
app.config_from_object("django.conf:settings", namespace="CELERY")


@app.task
def of_settings():
    pass


@app.task
def of_database():
    pass


def fill_database():
    import django
    from django.core.management import call_command

    django.setup()
    call_command("migrate", run_syncdb=True)

    from django_celery_beat.models import IntervalSchedule, PeriodicTask

    second = IntervalSchedule.objects.create(every=1, period="seconds")
    PeriodicTask.objects.create(name="of the admin", task=of_database.name, interval=second)
