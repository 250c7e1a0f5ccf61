# Appended to a job, this makes it a plain script. Its arguments are the data of runs, as JSON.
import asyncio
import inspect
import json
import sys


def play(work):
    runner = asyncio.Runner()
    for data in sys.argv[1:]:
        try:
            value = work(**json.loads(data))
            if inspect.iscoroutine(value):
                value = runner.run(value)
        except Exception as error:
            print("run ended:", json.dumps({"Error": f"{type(error).__name__}: {error}"}))
            raise

        print("run ended:", json.dumps({"Value": value}))


if __name__ == "__main__":
    play(globals()["work"])
