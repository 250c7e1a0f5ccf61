"""Replays the steps of a run: in a worker, and in valstorm.testing. exec/python/REPLAY.md explains how."""
