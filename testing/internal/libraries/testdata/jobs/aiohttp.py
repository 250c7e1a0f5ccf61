import functools
import os

import aiohttp


@functools.cache
def session():
    # A host name makes the event loop start a thread for the resolver.
    return aiohttp.ClientSession(os.environ["API_URL"].replace("127.0.0.1", "localhost"), raise_for_status=True)


async def work(n, fail):
    async with session().post("/missing" if fail else "/echo", json={"order": n}) as response:
        return await response.json()
