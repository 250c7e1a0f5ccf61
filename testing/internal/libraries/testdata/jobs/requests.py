import os

import requests

session = requests.Session()


def work(n, fail):
    response = session.post(os.environ["API_URL"] + ("/missing" if fail else "/echo"), json={"order": n})
    response.raise_for_status()
    return response.json()
