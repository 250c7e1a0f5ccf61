package projection

import "strings"

// Group is what the jobs of one count have in common.
type Group struct {
	Status Status
	// An item that has begun is both Item and Run.
	Item, Run, Waits     bool
	Target, Runner, Rule string
}

func groupOf(job *Job) Group {
	return Group{job.Status, job.Kind == KindItem, job.RunSince() != 0, job.Waiting() != nil, job.Target, job.Runner, job.Rule}
}

func (g Group) key() string {
	return string(rune(g.Status)) + string(rune(bits(g.Item, g.Run, g.Waits))) + g.Target + "\x00" + g.Rule + "\x00" + g.Runner
}

func parseGroup(key string) Group {
	g := Group{Status: Status(key[0]), Item: bit(key[1], 0), Run: bit(key[1], 1), Waits: bit(key[1], 2)}
	g.Target, key, _ = strings.Cut(key[2:], "\x00")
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
