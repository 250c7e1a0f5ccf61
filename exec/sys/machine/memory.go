package machine

import (
	"cmp"
	"io/fs"
	"math"
	"strconv"
	"strings"
)

// assumedMemory stands for the memory of a machine that does not tell.
const assumedMemory = 4 << 30

// unlimited is below the number that cgroup v1 shows in place of "max", and above all real limits.
const unlimited = 1 << 62

// MemoryUse is that of the machine or of the tightest cgroup, in bytes.
type MemoryUse struct {
	Total int64
	// Available includes the page cache, which the kernel reclaims on demand.
	Available int64
	// Headroom is what processes can take before the kernel kills one. It adds swap and the kernel's own caches to Available,
	// and errs on the high side.
	Headroom int64
	// Measured is false on other systems than Linux. Available then ignores what is in use.
	Measured bool
}

// memoryFiles names the files of a cgroup, and the prefix of the keys in memory.stat that include its descendants.
type memoryFiles struct{ limit, usage, prefix string }

// ReadMemory measures the memory that this process and its children may use.
func ReadMemory(root fs.FS) MemoryUse {
	info := read(root, "proc/meminfo")
	machine := cmp.Or(number(valueOf(info, "MemTotal:"))<<10, assumedMemory)

	m := MemoryUse{Total: machine, Available: machine}
	if available := valueOf(info, "MemAvailable:"); available != "" {
		m.Available = number(available) << 10
		m.Measured = true
	}

	swap := number(valueOf(info, "SwapFree:")) << 10
	m.Headroom = m.Available + swap + zfsCache(root)

	for _, group := range cgroups(root, "memory") {
		swap = group.usableSwap(root, swap) // the groups above it cannot swap more of our memory either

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
		m.Headroom = min(m.Headroom, max(0, limit-used+swap+group.kernelCache(root, stat)))
	}
	return m
}

// usableSwap returns the part of the free swap that the group may still use.
func (g cgroup) usableSwap(root fs.FS, free int64) int64 {
	if free == 0 {
		return 0
	}
	if !g.v1 {
		return min(free, g.left(root, "memory.swap.max", "memory.swap.current"))
	}

	withSwap := g.left(root, "memory.memsw.limit_in_bytes", "memory.memsw.usage_in_bytes")
	if withSwap > unlimited {
		return free
	}
	return min(free, max(0, withSwap-g.left(root, "memory.limit_in_bytes", "memory.usage_in_bytes")))
}

// left returns the difference of a limit and its usage.
func (g cgroup) left(root fs.FS, limitFile, usageFile string) int64 {
	limit, err := strconv.ParseInt(strings.TrimSpace(read(root, g.dir, limitFile)), 10, 64)
	if err != nil { // "max", or no such file
		return math.MaxInt64
	}
	return max(0, limit-number(read(root, g.dir, usageFile)))
}

// kernelCache returns the memory of cached directories and inodes. Version 1 tells only the sum of all kernel memory.
func (g cgroup) kernelCache(root fs.FS, stat string) int64 {
	if g.v1 {
		return number(read(root, g.dir, "memory.kmem.usage_in_bytes"))
	}
	return number(valueOf(stat, "slab_reclaimable"))
}

// zfsCache returns the size of the file cache of ZFS, which MemAvailable leaves out.
func zfsCache(root fs.FS) int64 {
	for line := range strings.Lines(read(root, "proc/spl/kstat/zfs/arcstats")) {
		if words := strings.Fields(line); len(words) == 3 && words[0] == "size" {
			return number(words[2])
		}
	}
	return 0
}
