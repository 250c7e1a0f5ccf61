import structlog

structlog.configure(
    processors=[structlog.contextvars.merge_contextvars, structlog.processors.JSONRenderer(sort_keys=True)],
    cache_logger_on_first_use=True,
)
structlog.contextvars.bind_contextvars(service="shop")
log = structlog.get_logger()


def work(n, fail):
    log.info("shipped", order=n)
    if fail:
        raise ValueError("the card was declined")
