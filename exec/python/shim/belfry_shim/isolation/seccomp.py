"""The seccomp filter of the levels restricted and isolated.

These system calls fail with EPERM: those that trace and read other processes, those for mounts, namespaces, modules,
keys and clocks, and those that bypass the kernel's checks.
"""

from __future__ import annotations

import struct

from belfry_shim.isolation.libc import ctypes

CLONE_NEW = 0x7E020080  # the flags of clone that make a namespace

_DENIED = (
    "ptrace process_vm_readv process_vm_writev process_madvise pidfd_getfd kcmp mount umount2 pivot_root chroot "
    "unshare setns mount_setattr open_tree move_mount fsopen fsconfig fsmount fspick "
    "bpf perf_event_open userfaultfd keyctl add_key "
    "request_key kexec_load kexec_file_load init_module finit_module delete_module reboot swapon swapoff settimeofday "
    "clock_settime clock_adjtime adjtimex sethostname setdomainname syslog acct quotactl quotactl_fd open_by_handle_at "
    "name_to_handle_at io_uring_setup io_uring_enter io_uring_register personality vhangup lookup_dcookie nfsservctl "
    "fanotify_init iopl ioperm modify_ldt migrate_pages move_pages"
).split()
# For each processor type: its number in audit.h, and the numbers of clone, clone3 and the denied calls.
_MACHINES: dict[str, tuple[int, int, int, dict[str, int | None]]] = {
    "x86_64": (0xC000003E, 56, 435, dict(zip(_DENIED, (
        101, 310, 311, 440, 438, 312, 165, 166, 155, 161, 272, 308,
        442, 428, 429, 430, 431, 432, 433, 321, 298, 323, 250, 248,
        249, 246, 320, 175, 313, 176, 169, 167, 168, 164,
        227, 305, 159, 170, 171, 103, 163, 179, 443, 304,
        303, 425, 426, 427, 135, 153, 212, 180,
        300, 172, 173, 154, 256, 279,
    )))),
    "aarch64": (0xC00000B7, 220, 435, dict(zip(_DENIED, (
        117, 270, 271, 440, 438, 272, 40, 39, 41, 51, 97, 268,
        442, 428, 429, 430, 431, 432, 433, 280, 241, 282, 219, 217,
        218, 104, 294, 105, 273, 106, 142, 224, 225, 170,
        112, 266, 171, 161, 162, 116, 89, 60, 443, 265,
        264, 425, 426, 427, 92, 58, 18, 42,
        262, None, None, None, 238, 239,
    )))),
}
_EPERM, _ENOSYS = 1, 38
_ALLOW, _ERRNO, _KILL = 0x7FFF0000, 0x00050000, 0x80000000


def _program(machine: str) -> list[tuple[int, int, int, int]]:
    """Returns the filter as a list of BPF instructions: (code, jump if true, jump if false, value)."""
    arch, clone, clone3, denied = _MACHINES[machine]
    load, equal, above, bits, answer = 0x20, 0x15, 0x35, 0x45, 0x06

    def search(numbers: list[int]) -> list[tuple[int, int, int, int]]:
        # A binary search, because the kernel tries the filter with every number when it is installed.
        if len(numbers) > 3:
            half = len(numbers) // 2
            below = search(numbers[:half])
            return [(above, len(below), 0, numbers[half])] + below + search(numbers[half:])
        lines = []
        for number in numbers:
            lines += [(equal, 0, 1, number), (answer, 0, 0, _ERRNO | _EPERM)]
        return lines + [(answer, 0, 0, _ALLOW)]

    lines = [(load, 0, 0, 4), (equal, 1, 0, arch), (answer, 0, 0, _KILL), (load, 0, 0, 0)]
    lines += [(above, 0, 1, 0x40000000), (answer, 0, 0, _ERRNO | _EPERM)]  # x32
    lines += [(equal, 0, 1, clone3), (answer, 0, 0, _ERRNO | _ENOSYS)]  # libc then uses clone instead
    lines += [(equal, 0, 3, clone), (load, 0, 0, 16), (bits, 0, 1, CLONE_NEW)]
    lines += [(answer, 0, 0, _ERRNO | _EPERM), (load, 0, 0, 0)]
    return lines + search(sorted(n for n in denied.values() if n is not None))


def filter_for(machine: str) -> tuple[ctypes.Array[ctypes.c_char], ctypes.Array[ctypes.c_char]] | None:
    """Returns the filter in the kernel's format: a buffer with the header, and the buffer that it points to.
    Returns None for unknown processor types."""
    if machine not in _MACHINES:
        return None
    lines = _program(machine)
    program = ctypes.create_string_buffer(b"".join(struct.pack("=HBBI", *line) for line in lines))
    header = struct.pack("@HP", len(lines), ctypes.addressof(program))
    return ctypes.create_string_buffer(header, len(header)), program
