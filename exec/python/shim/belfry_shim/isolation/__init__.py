"""The sandbox of stored code.

sandbox  the levels of isolation that a worker enters
paths    the files that a worker can open in its sandbox
allowed  notices when the entries around protected paths change
datadir  Belfry's own files in a data directory
seccomp  the system calls that a worker cannot use
mounts   a worker's own view of the file system
user     the name of a worker's user
killer   kills all processes of a user
ipc      removes the shared memory of a user
hints    what to do about errors that come from sandboxes
listing  keeps a hidden directory from looking empty
libc     calls of the C library
"""
