"""Prints how each client fares with each way to trust a node. Its arguments: the node's fingerprint and certificate."""

import asyncio
import os
import sys

from valstorm.client import AsyncClient, BelfryError, Client

for options in (
    {"fingerprint": sys.argv[1]}, {"ca_file": sys.argv[2]}, {}, {"fingerprint": "ab" * 32},
    {"fingerprint": sys.argv[1], "token": "belfry_admin_wrong"},
    {"address": os.environ["BELFRY_HTTP"].replace("https:", "http:")},
):
    for ask in (Client(**options).user.get, lambda id: asyncio.run(AsyncClient(**options).user.get(id))):
        try:
            print(ask("admin")["id"], end=" ")
        except BelfryError as error:
            print(error.code, end=" ")
