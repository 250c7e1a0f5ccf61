"""Creates items with both clients until its input ends. Prints the name and the id of each acknowledged one."""

import asyncio
import itertools
import os
import sys

from valstorm.client import AsyncClient, Client

CREATORS = 4  # of each client
ITEM = {"function": "nothing", "after": "1d"}


async def main():
    blocking, awaited, numbers = Client(), AsyncClient(), itertools.count()
    ended = asyncio.ensure_future(asyncio.to_thread(sys.stdin.read))

    def acknowledged(item):
        os.write(1, ("%(name)s %(id)s\n" % item).encode())

    def in_a_thread():
        while not ended.done():
            acknowledged(blocking.item.create(name="Client-%d" % next(numbers), **ITEM))

    async def in_a_task():
        while not ended.done():
            acknowledged(await awaited.item.create(name="AsyncClient-%d" % next(numbers), **ITEM))

    try:
        await asyncio.gather(*(work for _ in range(CREATORS) for work in (asyncio.to_thread(in_a_thread), in_a_task())))
    except Exception as error:
        print(error, file=sys.stderr, flush=True)
        os._exit(1)  # the threads would go on


asyncio.run(main())
