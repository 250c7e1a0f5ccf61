package machine_test

import (
	"maps"
	"testing"
	"testing/fstest"

	"github.com/belfryhq/belfry/exec/sys/machine"
)

type files map[string]string

func (f files) root() fstest.MapFS {
	root := fstest.MapFS{}
	for name, text := range f {
		root[name] = &fstest.MapFile{Data: []byte(text + "\n")}
	}
	return root
}

func TestTheTightestLimitCountsAndPageCacheIsAvailable(t *testing.T) {
	for name, c := range map[string]struct {
		given            files
		total, available int64
	}{
		"no cgroup":              {files{}, 100 << 10, 60 << 10},
		"cgroup v2 has no limit": {files{"proc/self/cgroup": "0::/", "sys/fs/cgroup/memory.max": "max"}, 100 << 10, 60 << 10},
		"cgroup v1 has no limit": {
			files{"proc/self/cgroup": "4:memory:/", "sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712"}, 100 << 10, 60 << 10,
		},
		"a parent in cgroup v2 is nearly full": {files{
			"proc/self/cgroup":             "0::/a/b",
			"sys/fs/cgroup/a/b/memory.max": "1000", "sys/fs/cgroup/a/b/memory.current": "100",
			"sys/fs/cgroup/a/memory.max": "2000", "sys/fs/cgroup/a/memory.current": "1900",
			"sys/fs/cgroup/a/memory.stat": "file 900\nshmem 600\ninactive_file 200\nactive_file 100",
		}, 1000, 400},
		"a container has its cgroup v1 at the root": {files{
			"proc/self/cgroup":                           "5:cpu,cpuacct:/docker/x\n4:memory:/docker/x\n0::/",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "1000", "sys/fs/cgroup/memory/memory.usage_in_bytes": "1000",
			"sys/fs/cgroup/memory/memory.stat": "inactive_file 1\ntotal_inactive_file 500\ntotal_active_file 200",
		}, 1000, 700},
	} {
		c.given["proc/meminfo"] = "MemTotal: 100 kB\nMemFree: 1 kB\nMemAvailable: 60 kB"

		want := machine.MemoryUse{Total: c.total, Available: c.available, Headroom: c.available, Measured: true}
		if got := machine.ReadMemory(c.given.root()); got != want {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}

func TestHeadroomIncludesSwapAndTheCachesOfTheKernel(t *testing.T) {
	const v1, v2 = "sys/fs/cgroup/memory/memory.", "sys/fs/cgroup/memory."

	for name, c := range map[string]struct {
		cgroup string
		given  files
		want   int64
	}{
		"a machine":         {"", files{}, 62 << 10},
		"ZFS":               {"", files{"proc/spl/kstat/zfs/arcstats": "c_max 4 9000\nsize 4 1024"}, 63 << 10},
		"v2 with all swap":  {"0::/", files{v2 + "swap.max": "max"}, 100 + 2048},
		"v2 with some swap": {"0::/", files{v2 + "swap.max": "50", v2 + "swap.current": "20"}, 130},
		"v2 with inodes":    {"0::/", files{v2 + "swap.max": "0", v2 + "stat": "slab_reclaimable 7"}, 107},
		"v1 with all swap":  {"4:memory:/", files{}, 100 + 2048},
		"v1 with some swap": {"4:memory:/", files{v1 + "memsw.limit_in_bytes": "1050", v1 + "memsw.usage_in_bytes": "920"}, 130},
		"v1 with inodes":    {"4:memory:/", files{v1 + "kmem.usage_in_bytes": "7"}, 107 + 2048},
	} {
		maps.Copy(c.given, files{
			"proc/meminfo": "MemTotal: 100 kB\nMemAvailable: 60 kB\nSwapFree: 2 kB", "proc/self/cgroup": c.cgroup,
			v1 + "limit_in_bytes": "1000", v1 + "usage_in_bytes": "900", v2 + "max": "1000", v2 + "current": "900",
		})

		if got := machine.ReadMemory(c.given.root()).Headroom; got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestAMachineWithoutCountersGetsCautiousValues(t *testing.T) {
	root := files{}.root()

	if m := machine.ReadMemory(root); m.Measured || m.Total != 4<<30 {
		t.Errorf("got %+v, want 4 GiB, not measured", m)
	}
	if p := machine.ReadProcessors(root); !p.SaturatedSince(p) {
		t.Error("the processors count as idle")
	}
}

func TestSaturationFollowsAffinityAndQuota(t *testing.T) {
	// The first processor computes, the second waits for a disk, and the third is idle.
	const stat = "cpu 9 0 1 10 10 0 0 0 0 0\ncpu0 9 0 1 0 0 0 0 0 0 0\ncpu1 0 0 0 0 10 0 0 0 0 0\ncpu2 0 0 0 10 0 0 0 0 0 0\nintr 5"

	for _, c := range []struct {
		allowed, throttled string
		want               bool
	}{{"0-2", "0", false}, {"0,2", "0", false}, {"0-1", "0", true}, {"0-2", "1", true}} {
		root := files{
			"proc/stat": stat, "proc/self/status": "Cpus_allowed_list:\t" + c.allowed,
			"proc/self/cgroup": "3:cpu,cpuacct:/", "sys/fs/cgroup/cpu/cpu.stat": "nr_throttled " + c.throttled,
		}.root()

		if got := machine.ReadProcessors(root).SaturatedSince(machine.Processors{}); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
