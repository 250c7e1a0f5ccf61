"""Checks stored code without running it.

application   the faults and warnings about steps, for the modules of an imported application
awaits        calls of valstorm.aio without await
check         does code compile and define execute(current_user, **kwargs)?
modules       parses each text once; the files that code imports
names         the full names of what a module imports and calls
parameters    annotations that plain JSON cannot satisfy
unrepeatable  clocks and random numbers outside of steps, and a wrong await
transactions  database transactions around steps and waits
"""
