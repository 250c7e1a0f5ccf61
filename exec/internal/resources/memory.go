package resources

import (
	"cmp"
	"io/fs"
)

// assumedMemory stands for the memory of a machine that does not tell.
const assumedMemory = 4 << 30

// Memory is that of the machine or of the tightest cgroup, in bytes.
type Memory struct {
	Total int64
	// Available includes the page cache, which the kernel reclaims on demand.
	Available int64
	// Measured is false on other systems than Linux. Available then ignores what is in use.
	Measured bool
}

// memoryFiles names the files of a cgroup, and the prefix of the keys in memory.stat that include its descendants.
type memoryFiles struct{ limit, usage, prefix string }

// ReadMemory measures the memory that this process and its children may use.
func ReadMemory(root fs.FS) Memory {
	info := read(root, "proc/meminfo")
	machine := cmp.Or(number(valueOf(info, "MemTotal:"))<<10, assumedMemory)

	m := Memory{Total: machine, Available: machine}
	if available := valueOf(info, "MemAvailable:"); available != "" {
		m.Available = number(available) << 10
		m.Measured = true
	}

	for _, group := range cgroups(root, "memory") {
		files := memoryFiles{"memory.max", "memory.current", ""}
		if group.v1 {
			files = memoryFiles{"memory.limit_in_bytes", "memory.usage_in_bytes", "total_"}
		}

		limit := number(read(root, group.dir, files.limit))
		if limit <= 0 || limit > machine {
			continue
		}

		stat := read(root, group.dir, "memory.stat")
		cache := number(valueOf(stat, files.prefix+"active_file")) + number(valueOf(stat, files.prefix+"inactive_file"))
		used := max(0, number(read(root, group.dir, files.usage))-cache)

		m.Total = min(m.Total, limit)
		m.Available = min(m.Available, limit-used)
	}
	return m
}
