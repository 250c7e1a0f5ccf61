import sentry_sdk

sentry_sdk.init()  # reads SENTRY_DSN


def work(n, fail):
    if fail:
        raise ValueError(f"order {n}")

    return sentry_sdk.capture_message(f"order {n}") is not None
