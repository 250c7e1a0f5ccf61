"""Enqueues as a web application does, until standard input ends. Prints the id of each item, or the exception.

The arguments are the journal and the addresses of the nodes. Each node is the first address of one client.
"""

import sys
import threading

from valstorm.client import Client

PAUSE = 0.2  # seconds between two enqueues of a client


def enqueue(addresses: list[str], journal: str, stopped: threading.Event) -> None:
    client = Client(addresses)
    while not stopped.wait(PAUSE):
        try:
            line = "stored %s" % client.enqueue("f", journal=journal)["id"]
        except Exception as error:
            line = "raised %r" % error
        sys.stdout.write(line + "\n")


def main(journal: str, *addresses: str) -> None:
    stopped = threading.Event()
    for first in range(len(addresses)):
        rotated = [*addresses[first:], *addresses[:first]]
        threading.Thread(target=enqueue, args=(rotated, journal, stopped)).start()

    sys.stdin.read()
    stopped.set()


main(*sys.argv[1:])
