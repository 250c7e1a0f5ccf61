import os

from celery.schedules import crontab

SECRET_KEY = "test"
INSTALLED_APPS = ["django_celery_beat"]
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "shop.db"}}
MIGRATION_MODULES = {"django_celery_beat": None}
USE_TZ = True
TIME_ZONE = "Asia/Tokyo"

CELERY_TIMEZONE = TIME_ZONE  # Celery 5.2 does not read that one
CELERY_BROKER_TRANSPORT = "valstorm.celery:Transport"
CELERY_BEAT_SCHEDULE = {
    "often": {"task": "shop.of_settings", "schedule": 1},
    "yearly": {"task": "shop.of_settings", "schedule": crontab(0, 0, day_of_month=1, month_of_year=1)},
}
if os.getenv("FIRED_BY"):
    CELERY_BELFRY_SCHEDULES = os.environ["FIRED_BY"] == "belfry"
if os.getenv("SCHEDULER"):
    CELERY_BEAT_SCHEDULER = os.environ["SCHEDULER"]
