"""The two kinds of code that workers run.

function     the code of a stored function: loaded once, called for each run
files        its files: written, imported, the same for each run
packages     switches to its virtual environment
"""
