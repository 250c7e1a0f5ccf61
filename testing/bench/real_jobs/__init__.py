"""Runs the same jobs on Belfry and on Celery. The README of testing/bench has the method."""
