package python

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
)

// tree is a worker with all its descendants, as /proc shows them. None gets lost, because a worker adopts its orphans.
type tree struct {
	members []member
	threads int
	largest int64 // the resident memory of the largest member
}

type member struct {
	dir      string // in /proc
	resident int64
}

// treeOf reads the tree of a worker. With a threadsMax above 0, it stops once it has found more threads.
func treeOf(worker, threadsMax int) (t tree) {
	type entry struct {
		pid    string
		parent [2]int64 // two sizes that identify the memory of its parent
	}

	seen := map[string]bool{} // ends the loop even if a reused pid makes a circle
	for next := []entry{{pid: strconv.Itoa(worker)}}; len(next) > 0; next = next[1:] {
		dir := "/proc/" + next[0].pid
		status, err := os.ReadFile(dir + "/status")
		if err != nil || seen[dir] {
			continue
		}
		seen[dir] = true

		threads := int(sumOf(status, "Threads"))
		t.threads += threads
		if threadsMax > 0 && t.threads > threadsMax {
			break
		}

		// Until it starts its program, a child of subprocess has the very memory of its parent (vfork).
		size := [2]int64{sumOf(status, "VmPeak"), sumOf(status, "RssFile")}
		if size != next[0].parent {
			resident := residentIn(status)
			t.members = append(t.members, member{dir, resident})
			t.largest = max(t.largest, resident)
		}

		for _, child := range childrenOf(next[0].pid, threads) {
			next = append(next, entry{child, size})
		}
	}
	return t
}

// residentIn reads the bytes of a process from its status. Cached files do not count, since the kernel can drop them.
func residentIn(status []byte) int64 { return sumOf(status, "RssAnon", "RssShmem", "VmSwap") << 10 }

// inheritedBy returns the resident memory of the process that has forked a worker, or 0 if that is unknown.
func inheritedBy(worker int) int64 {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", worker))
	ofParent, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", sumOf(status, "PPid")))
	return residentIn(ofParent)
}

// proportional returns the resident memory of the tree, with each shared page counted once.
// If the kernel does not tell, it returns the memory of the largest process.
func (t tree) proportional() int64 {
	var sum, largest int64
	for _, m := range t.members {
		rollup, _ := os.ReadFile(m.dir + "/smaps_rollup")
		share := sumOf(rollup, "Pss_Anon", "Pss_Shmem", "SwapPss") << 10
		if share == 0 {
			largest = max(largest, m.resident)
		}
		sum += share
	}
	return max(sum, largest)
}

// childrenOf returns the pids of the processes that any thread of a process has started.
func childrenOf(pid string, threads int) (children []string) {
	dir := "/proc/" + pid + "/task/"
	tasks := []string{pid}
	if threads > 1 {
		entries, _ := os.ReadDir(dir)
		tasks = tasks[:0]
		for _, e := range entries {
			tasks = append(tasks, e.Name())
		}
	}

	for _, task := range tasks {
		list, _ := os.ReadFile(dir + task + "/children")
		for child := range bytes.FieldsSeq(list) {
			children = append(children, string(child))
		}
	}
	return children
}

// sumOf adds the numbers in lines such as "RssAnon:  512 kB". A missing line counts as 0.
func sumOf(text []byte, names ...string) (sum int64) {
	for _, name := range names {
		_, rest, _ := bytes.Cut(text, []byte("\n"+name+":"))
		line, _, _ := bytes.Cut(rest, []byte("\n"))
		n, _ := strconv.ParseInt(string(bytes.Trim(line, " \tkB")), 10, 64)
		sum += n
	}
	return sum
}
