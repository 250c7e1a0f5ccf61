"""Lets each run of stored code find the process as the first one did.

restore        undoes what a run has changed in the process, or ends the worker
settings       reads and writes variables, logging, rounding and other settings
calls          notes calls that change the process
directories    the files that a run has left
descriptors    notices files and connections that a run has left open
own_globals    notices when the function's globals change
cold_warning   names the file or setting that ends a worker
library_setup  keeps what imports have changed
importing      notices imports
spawned        valstorm.run in children of multiprocessing
"""
