"""The worker that serves one run after the other.

worker        serves runs and checks
enqueuer      sends the requests of valstorm.client
resetting     how a worker lives by default: the process is reset, and an exception ends it
keeping       how it lives with keep_worker: nothing is undone
hosting       how the worker of an application lives
event_loop    the event loop that all runs of a worker share
threads       which threads may outlive a run
kept_loop     which tasks of a kept worker end with their run
kept_threads  to which run the threads of a kept worker belong
room          notices when a kept worker nears a limit
enclosed      would the code notice an exception?
dropped       notices an exception that a finalizer has lost
cleanup       would a wait skip a finally or a with?
"""
