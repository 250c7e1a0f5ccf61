"""Checks stored code without running it.

application   the warnings about steps, for the modules of an imported application
check         does code compile and define execute(current_user, **kwargs)?
modules       parses each text once; the files that code imports
names         the full names of what a module imports and calls
parameters    annotations that plain JSON cannot satisfy
unrepeatable  clocks and random numbers outside of steps, and a wrong or missing await
transactions  database transactions around steps and waits
"""
