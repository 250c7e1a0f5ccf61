from django.db import models


class Order(models.Model):
    n = models.IntegerField(primary_key=True)

    class Meta:
        db_table = "orders"
        managed = False
