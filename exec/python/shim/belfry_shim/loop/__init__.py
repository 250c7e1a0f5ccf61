"""The worker with runs_per_worker: many runs on one event loop.

worker   serves the runs
channel  its messages, each for one run
run      a run, with its tasks, threads and processes
stop     ends one run, while the others continue
monitor  notices code that blocks the loop
"""
