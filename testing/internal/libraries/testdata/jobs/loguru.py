import sys

from loguru import logger

logger.remove()
logger.add(sys.stderr, format="{level} {message} {extra}")
logger.add(sys.stdout, format="queued {message}", enqueue=True)


def work(n, fail):
    with logger.contextualize(order=n):
        logger.log("MISSING" if fail else "INFO", "shipped {}", n)

    logger.complete()
