import os

from prometheus_client import REGISTRY, Counter, push_to_gateway

orders = Counter("orders", "Shipped orders")


def work(n, fail):
    orders.inc(-1 if fail else n)
    push_to_gateway(os.environ["API_URL"], job="shop", registry=REGISTRY)
    return REGISTRY.get_sample_value("orders_total")
