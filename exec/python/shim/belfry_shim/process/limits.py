"""Backstops for the limits that the runtime enforces by measuring: see watchdog.go."""

import os
import resource

# Programs reserve far more memory than they use: Chromium 16 GiB, OpenBLAS a buffer for each processor, and each
# thread its stack.
RESERVED_BYTES = 16 << 30
RESERVED_BYTES_PER_PROCESSOR = 256 << 20
STACK_BYTES = 8 << 20
# The kernel counts the processes of a user together. Workers without a user of their own leave this room for others.
OTHER_PROCESSES = 8192


def prefer_for_oom_kill():
    """Has the kernel kill this worker, and not the node, when the machine or the container runs out of memory."""
    try:
        with open("/proc/self/oom_score_adj", "wb", buffering=0) as file:
            file.write(b"1000")
    except OSError:
        pass  # another system than Linux


def memory(limit, processes):
    """Bounds the memory that each process can reserve. Beyond that, Python raises MemoryError. 0 means no limit."""
    if limit > 0:
        reserved = RESERVED_BYTES + (os.cpu_count() or 1) * RESERVED_BYTES_PER_PROCESSOR + processes * STACK_BYTES
        lower(resource.RLIMIT_DATA, limit + reserved)


def lower(kind, allowed):
    """Sets a limit of the kernel for good, unless it is lower already."""
    hard = resource.getrlimit(kind)[1]
    if hard != resource.RLIM_INFINITY:
        allowed = min(allowed, hard)
    resource.setrlimit(kind, (allowed, allowed))
