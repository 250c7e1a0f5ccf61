from celery import shared_task
from celery.utils.log import get_task_logger
from django.template.loader import render_to_string

logger = get_task_logger(__name__)


@shared_task
def send_receipt(order_id: int) -> str:
    logger.info(render_to_string("receipt.txt").strip(), extra={"order": order_id})
    return "sent"


@shared_task
def report() -> None:
    print("no orders")
