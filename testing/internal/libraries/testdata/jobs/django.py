import os
from urllib.parse import urlsplit

import django
from django.conf import settings
from django.db import models, transaction

url = urlsplit(os.environ["DATABASE_URL"])
settings.configure(DATABASES={"default": {
    "ENGINE": "django.db.backends.postgresql",
    "HOST": url.hostname, "PORT": url.port, "USER": url.username, "NAME": url.path[1:],
}})
django.setup()


class Order(models.Model):
    library = models.TextField()
    n = models.IntegerField(primary_key=True)

    class Meta:
        app_label = "shop"
        db_table = "orders"


@transaction.atomic
def work(n, fail):
    Order.objects.create(library="django", n=n)
    if fail:
        Order.objects.get(n=-1)

    return list(Order.objects.filter(library="django").order_by("n").values_list("n", flat=True))
