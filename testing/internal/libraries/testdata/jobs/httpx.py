import asyncio
import os

import httpx

client = httpx.AsyncClient(base_url=os.environ["API_URL"], timeout=60)


async def work(n, fail):
    path = "/missing" if fail else "/echo"
    responses = await asyncio.gather(*(client.post(path, json=[n, page]) for page in range(3)))
    return [response.raise_for_status().json() for response in responses]
