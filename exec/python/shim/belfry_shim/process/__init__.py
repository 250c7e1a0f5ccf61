"""The process of a worker, whatever it runs.

channel          the messages between the runtime and a worker
outcome          an exception as type, message, traceback
last_stacks      where the code hangs at its timeout
origin           who is calling: the user's code or a library?
heap             finds objects through the garbage collector
imported         notices when imported files change
limits           backstops for the limits of memory and processes
service_signals  SIGTERM and others, which must not end a run
shutdown         sys.excepthook, threads and exit handlers at the end of a worker
"""
