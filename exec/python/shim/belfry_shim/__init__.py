"""The parent process that forks all workers, and the workers.

parent           forks workers, kills them, reports when they have ended
killer           kills all processes of a user
ipc              removes the shared memory of a user
sandbox          the levels of isolation that a worker enters
paths            the files that a worker can open in its sandbox
allowed          notices when the entries around protected paths change
user             the name of a worker's user

app_parent       imports an application, and forks its workers
task_worker      a worker for the tasks of an application
hosting          how such a worker lives

loop_worker      a worker with runs_per_worker: many runs on one event loop
loop_function    a stored function in such a worker
loop_tasks       the tasks of an application there
loop_channel     its messages, each for one run
loop_run         a run there, with its tasks, threads and processes
loop_hooks       the hooks around such a run
loop_stop        ends one run, while the others continue
loop_monitor     notices code that blocks the loop

serve            a worker: one run or check after the other
channel          the messages between the runtime and a worker
files            the files of a function: written, imported, the same for each run
function         the code of a function: loaded once, called for each run
resetting        how a worker lives by default: the process is reset, and an exception ends it
keeping          how it lives with keep_worker: nothing is undone
kept_loop        which tasks of such a worker end with their run
kept_threads     to which run the threads of such a worker belong
room             notices when such a worker nears a limit
cleanup          would a wait skip a finally or a with?
last_stacks      where the code hangs at its timeout
enclosed         would the code notice an exception?
outcome          an exception as type, message, traceback
hints            what to do about errors that come from sandboxes
capture          print and logging as messages
log_record       the level and the extra fields of a log record
restore          undoes what a run has changed in the process, or ends the worker
settings         reads and writes variables, logging, rounding and other settings
calls            notes calls that change the process
directories      the files that a run has left
own_globals      notices when the function's globals change
cold_warning     names the file or setting that ends a worker
library_setup    keeps what imports have changed
importing        notices imports
origin           whose code is this: the function's, a library's or Python's?
threads          which threads may outlive a run
event_loop       the event loop that all runs of a worker share
spawned          valstorm.run in children of multiprocessing
shutdown         sys.excepthook, threads and exit handlers at the end of a worker
heap             finds objects through the garbage collector
descriptors      notices files and connections that a run has left open
imported         notices when imported files change
service_signals  SIGTERM and others, which must not end a run
limits           backstops for the limits of memory and processes
check            does code compile and define execute(current_user, **kwargs)?
modules          parses each text once; the files that code imports
names            the full names of what a module imports and calls
unrepeatable     clocks and random numbers outside of steps, and a wrong or missing await
transactions     database transactions around steps and waits

These modules use only the standard library and valstorm, which imports none of them.
The code that a worker runs may change anything in the process,
such as sys.stdout, the clock or the working directory, so they do not rely on such things.
"""
