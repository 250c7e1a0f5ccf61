package machine

import (
	"cmp"
	"io/fs"
	"strings"
)

// Processors has counters of the processors that this process may use. Only the difference of two readings has a meaning.
type Processors struct {
	idle, total int64 // clock ticks
	throttled   int64 // periods in which a cgroup has used up its quota
}

// These are columns of a line in /proc/stat. Those after columnSteal repeat a part of the earlier ones.
const (
	columnIdle  = 4
	columnSteal = 8
)

// ReadProcessors reads the counters.
func ReadProcessors(root fs.FS) (p Processors) {
	allowed := valueOf(read(root, "proc/self/status"), "Cpus_allowed_list:")

	for line := range strings.Lines(read(root, "proc/stat")) {
		if !strings.HasPrefix(line, "cpu") {
			break
		}

		columns := strings.Fields(line)
		id := strings.TrimPrefix(columns[0], "cpu")
		if id == "" || len(columns) <= columnSteal || !listed(allowed, number(id)) {
			continue
		}

		p.idle += number(columns[columnIdle])
		for _, ticks := range columns[1 : columnSteal+1] {
			p.total += number(ticks)
		}
	}

	for _, group := range cgroups(root, "cpu") {
		p.throttled += number(valueOf(read(root, group.dir, "cpu.stat"), "nr_throttled"))
	}
	return p
}

// SaturatedSince says whether the processors were idle for at most a quarter of the time, or a quota was used up. Waiting
// for a disk does not count as idle. A machine without counters is always saturated.
func (p Processors) SaturatedSince(before Processors) bool {
	return p.throttled > before.throttled || 4*(p.idle-before.idle) <= p.total-before.total
}

// listed says whether a list such as "0-3,8" contains a processor.
func listed(list string, id int64) bool {
	for span := range strings.SplitSeq(list, ",") {
		first, last, _ := strings.Cut(span, "-")
		if number(first) <= id && id <= number(cmp.Or(last, first)) {
			return true
		}
	}
	return false
}
