"""The parent process that forks all workers, and the workers.

parent          forks the workers of stored code, kills them, reports when they have ended
stored_workers  builds those workers
app_parent      imports an application, and forks its workers
app_workers     builds those workers
app_relay       the process that reads an application's outbox

Each folder imports only those above it:

process     the process of a worker, whatever it runs
fork        drops the connections and seeds that the worker of an application inherits
checks      checks stored code without running it
reporting   output, progress and spans
isolation   the sandbox
reset       undoes what a run has changed
code        the two kinds of code: stored functions and applications
serial      the worker that serves one run after the other
loop        the worker with runs_per_worker

These modules use only the standard library and valstorm, which imports none of them.
The code that a worker runs may change anything in the process,
such as sys.stdout, the clock or the working directory, so they do not rely on such things.
"""
