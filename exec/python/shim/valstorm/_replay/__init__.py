"""Replays the steps of a run: in a worker, and in valstorm.testing.

steps   the steps of a run: replayed, stored, and waits that end the attempt
within  the step within which code runs, also in threads
loops   the event loop of async steps
inputs  what a step is given, for a rehearsal
"""
