"""The two kinds of code that workers run.

kinds        what a worker needs of both
stored       stored functions
application  the tasks of an application
scope        Django's connections and Sentry around an attempt
function     the code of a stored function: loaded once, called for each run
files        its files: written, imported, the same for each run
packages     switches to its virtual environment
"""
