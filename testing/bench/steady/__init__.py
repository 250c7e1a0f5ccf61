"""Sends jobs one at a time to Belfry and to Celery. The README of testing/bench has the method."""
