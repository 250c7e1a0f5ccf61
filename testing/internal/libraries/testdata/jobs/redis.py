import os

import redis

client = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)


def work(n, fail):
    with client.lock("lock"), client.pipeline() as pipeline:
        pipeline.rpush("orders", n)
        if fail:
            client.incr("orders")

        return pipeline.lrange("orders", 0, -1).execute()
