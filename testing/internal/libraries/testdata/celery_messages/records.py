"""Reads what Belfry has stored of a task."""

from valstorm.client import Client

PATIENCE = 120  # seconds

belfry = Client(timeout=PATIENCE)


def items(task_id):
    records = sorted(belfry.each("item.list", key=task_id + "/*"), key=lambda item: item["created_date"])
    return [belfry.item.get(record["id"]) for record in records]


def item(result):
    (only,) = items(result.id)
    return only


def ended_runs(result):
    return [belfry.run.get(belfry.wait(record, PATIENCE)["run"]) for record in items(result.id)]
