from celery.schedules import crontab

SECRET_KEY = "for-tests"
INSTALLED_APPS = ["shop"]
TEMPLATES = [{"BACKEND": "django.template.backends.django.DjangoTemplates", "APP_DIRS": True}]

CELERY_BROKER_URL = "memory://"  # the variable replaces it
CELERY_TASK_ROUTES = {"shop.tasks.send_receipt": {"queue": "mail"}}
CELERY_BEAT_SCHEDULE = {"daily report": {"task": "shop.tasks.report", "schedule": crontab(minute=0, hour=9)}}
