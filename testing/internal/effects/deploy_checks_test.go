package effects_test

import (
	"encoding/json/v2"
	"fmt"
	"maps"
	"os"
	"slices"
)

// deployLine is a line of the journal. A function writes "begin" and "end", and the deployer "apply" and "live".
type deployLine struct {
	What     string `json:"what"`
	Stage    int    `json:"stage"`
	Effect   string `json:"effect"`
	Function string `json:"function"`
	Run      string `json:"run"`
	Release  int    `json:"release"`
	Epoch    int    `json:"epoch"`
}

func (d *deployer) note(what string, stage int) {
	journal, err := os.OpenFile(d.node.journalPath(), os.O_APPEND|os.O_WRONLY, 0)
	d.node.must(err)
	defer journal.Close()

	_, err = fmt.Fprintf(journal, `{"what":%q,"stage":%d}`+"\n", what, stage)
	d.node.must(err)
}

func (d *deployer) journal() (lines []deployLine) {
	for _, text := range d.node.notes() {
		var l deployLine
		d.node.must(json.Unmarshal([]byte(text), &l))
		lines = append(lines, l)
	}
	return lines
}

// start is the beginning of an attempt's code. Limits apply earlier, at its claim, in one of the stages from first to last.
type start struct {
	deployLine
	first, last int
}

func (s start) String() string {
	return fmt.Sprintf("%s of %s, claimed between the applies %d and %d,", s.Run, s.Function, s.first, s.last)
}

// checkStarts checks the limits and the code of each start. It uses the order of the journal, and no clock.
func (d *deployer) checkStarts() {
	var live, applied int
	running := map[string]start{}
	rations := map[string]start{}

	for _, l := range d.journal() {
		switch {
		case l.What == "apply":
			applied = l.Stage
		case l.What == "live":
			live = l.Stage
		case l.What == "end":
			delete(running, l.Run)
		case l.Function != "probe":
			s := start{deployLine: l, first: live, last: applied}
			for s.first > 0 && (d.stages[s.first].claimed == nil || d.stages[s.first].claimed[l.Run]) {
				s.first--
			}

			maps.DeleteFunc(running, func(_ string, other start) bool { return other.Epoch != l.Epoch }) // a kill has ended these
			running[l.Run] = s
			d.counts["starts"]++

			d.checkCode(s)
			d.checkConcurrency(s, running)
			d.checkRate(s, rations)
		}
	}
}

func (d *deployer) checkCode(s start) {
	fits := func(in stage) bool {
		number, listed := in.release.code[s.Function]
		return !listed || number == s.Release // a function that waits to be pruned keeps its code
	}
	if !slices.ContainsFunc(d.stages[s.first:s.last+1], fits) {
		d.finding(ruleLive, "%v runs the code of release %d", s, s.Release)
	}
}

// checkConcurrency counts the running attempts that have shared a limit with a start since the first of their claims.
// The last of these claims had to count all the others.
func (d *deployer) checkConcurrency(s start, running map[string]start) {
	first := s.first
	for _, other := range running {
		first = min(first, other.first)
	}

	most := 0
	rations := map[string]bool{} // a limit with a rate allows one further start
	sharing := maps.Clone(running)
	for _, in := range d.stages[first : s.last+1] {
		limit := in.limitOf[s.Function]
		most = max(most, limit.Concurrency)
		if limit.Rate != "" {
			rations[limit.ID] = true
		}
		maps.DeleteFunc(sharing, func(_ string, other start) bool { return in.limitOf[other.Function].ID != limit.ID })
	}

	if allowed := most + len(rations); len(sharing) > allowed {
		d.finding(ruleLimits, "%v is one of %d attempts at once, and its limits allow %d", s, len(sharing), allowed)
	}
}

// checkRate checks a start that only a limit with a rate can have allowed. rations has the one start of each, by its id.
func (d *deployer) checkRate(s start, rations map[string]start) {
	if slices.ContainsFunc(d.stages[s.first:s.last+1], func(in stage) bool { return in.limitOf[s.Function].Concurrency > 0 }) {
		return
	}

	d.counts["starts under a rate"]++
	allowed := d.assignRation(s, rations, map[string]bool{})
	if !allowed {
		d.finding(ruleLimits, "%v starts although its limits have used their rate", s)
	}
}

// assignRation finds an unused limit for a start. It may move earlier starts to other limits: a bipartite matching.
func (d *deployer) assignRation(s start, rations map[string]start, tried map[string]bool) bool {
	for _, in := range d.stages[s.first : s.last+1] {
		id := in.limitOf[s.Function].ID
		if id == "" || tried[id] {
			continue
		}
		tried[id] = true

		earlier, used := rations[id]
		free := !used || d.assignRation(earlier, rations, tried)
		if free {
			rations[id] = s
			return true
		}
	}
	return false
}

// checkEffects wants one run for each acknowledged event, and at most one for each occurrence of a trigger and its
// successors. Only a kill of the node may make that run begin again.
func (d *deployer) checkEffects(acknowledged []string) {
	done := map[string]deployLine{}
	for _, l := range d.journal() {
		before, again := done[l.Effect]
		done[l.Effect] = l

		switch {
		case l.Effect == "" || !again:
		case before.Run == l.Run && before.Epoch != l.Epoch:
			d.counts["attempts repeated after a kill"]++
		default:
			d.finding(ruleDelivered, "%s has its effect twice, in %s and %s", l.Effect, before.Run, l.Run)
		}
	}

	if len(acknowledged) == 0 {
		d.finding(ruleDelivered, "no delivery got 200")
	}
	for _, effect := range acknowledged {
		if done[effect].Run == "" {
			d.finding(ruleDelivered, "%s got 200, and has no effect", effect)
		}
	}
}
