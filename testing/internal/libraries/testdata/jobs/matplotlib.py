import hashlib
from pathlib import Path

from matplotlib import pyplot


def work(n, fail):
    pyplot.plot([1, n, 2])
    pyplot.title(f"Week {n}")
    if fail:
        pyplot.plot([1, 2], [1])  # leaves a figure with one line open

    pyplot.savefig("chart.png")
    pyplot.close()
    return hashlib.sha256(Path("chart.png").read_bytes()).hexdigest()
