package projection

import (
	"iter"
	"strings"
)

// Group is what the jobs of one count have in common.
type Group struct {
	Status Status
	// An item that has begun is both Item and Run.
	Item, Run, Waits     bool
	Target, Runner, Rule string
	// Pool is as in Entry, but "" for jobs that have ended: items name pools freely, and each list reads all groups.
	Pool    string
	Retries bool // see Job.WaitsForRetry
}

func groupOf(job *Job) Group {
	return job.group(job.Waiting() != nil, job.WaitsForRetry(), job.pool())
}

// Group returns the group that counts the entry's job.
func (e *Entry) Group() Group { return e.group(e.Waits, e.retries, e.Pool) }

func (job *Job) group(waits, retries bool, pool string) Group {
	if job.Status.Final() {
		pool = ""
	}
	return Group{
		Status: job.Status, Item: job.Kind == KindItem, Run: job.RunSince() != 0, Waits: waits,
		Target: job.Target, Runner: job.Runner, Rule: job.Rule, Pool: pool, Retries: retries,
	}
}

func (g Group) key() string {
	return string(rune(g.Status)) + string(rune(bits(g.Item, g.Run, g.Waits, g.Retries))) + g.Target + "\x00" + g.Pool + "\x00" + g.Rule + "\x00" + g.Runner
}

func parseGroup(key string) Group {
	g := Group{Status: Status(key[0]), Item: bit(key[1], 0), Run: bit(key[1], 1), Waits: bit(key[1], 2), Retries: bit(key[1], 3)}
	g.Target, key, _ = strings.Cut(key[2:], "\x00")
	g.Pool, key, _ = strings.Cut(key, "\x00")
	g.Rule, g.Runner, _ = strings.Cut(key, "\x00")
	return g
}

// totals are sums of groups. They follow from the counts, so the store lacks them.
type totals struct {
	items    [statuses]int
	waiting  int
	byTarget map[string]map[string]int // open jobs, then by the user that they run as
	byRule   map[string]int            // open jobs
}

// count changes the count of a group.
func (s *State) count(g Group, by int) {
	addToRow(s.counts, g.key(), by)
	s.totals.add(g, by)
}

func addToRow(counts table[int], key string, by int) {
	if n := counts.get(key) + by; n != 0 {
		counts.put(key, n)
	} else {
		counts.delete(key)
	}
}

func (s *State) readCounts() {
	s.counts.readAll()
	for key, n := range s.counts.inMemory() {
		s.totals.add(parseGroup(key), n)
	}
}

func (t *totals) add(g Group, by int) {
	if g.Item {
		t.items[g.Status] += by
	}
	if g.Waits {
		t.waiting += by
	}
	if g.Status.Final() {
		return
	}
	if t.byTarget[g.Target] == nil {
		t.byTarget[g.Target] = map[string]int{}
	}
	addTo(t.byTarget[g.Target], g.Runner, by)
	addTo(t.byRule, g.Rule, by)
}

func addTo(counts map[string]int, key string, by int) {
	if counts[key] += by; counts[key] == 0 {
		delete(counts, key)
	}
}

// OpenGroups visits the groups of the jobs that have not ended, with their sizes.
func (s *State) OpenGroups() iter.Seq2[Group, int] {
	return func(yield func(Group, int) bool) {
		for key, n := range s.counts.inMemory() {
			if !Status(key[0]).Final() && !yield(parseGroup(key), n) {
				return
			}
		}
	}
}

// CountItems counts the items of a status.
func (s *State) CountItems(status Status) int { return s.totals.items[status] }

// CountWaiting counts the runs that wait in a step.
func (s *State) CountWaiting() int { return s.totals.waiting }

// CountItemsOf counts the open items that a rule has made.
func (s *State) CountItemsOf(rule string) int { return s.totals.byRule[rule] }

// OpenJobs counts the open items and runs that refer to a function or an automation, by the user they run as. The map
// must not be changed.
func (s *State) OpenJobs(target string) map[string]int { return s.totals.byTarget[target] }

// OpenJobsOf counts the open items and runs that run as a user.
func (s *State) OpenJobsOf(user string) (n int) {
	for _, byUser := range s.totals.byTarget {
		n += byUser[user]
	}
	return n
}
