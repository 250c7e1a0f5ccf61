package effects_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// modelHold is a pause or a long snooze. Its name is a kind and a record, such as "limit a".
type modelHold struct {
	end func()
}

// hold notes that a hold is in force. Code may still begin while the news travels to the executor, so hold first waits
// for the end of the attempts that are open.
func (m *model) hold(name string, end func()) {
	open := m.listRuns(fields{"status": api.Processing})
	m.eventually(ruleStart, func() string {
		for _, run := range m.listRuns(fields{"status": api.Processing}) {
			if slices.ContainsFunc(open, func(was api.Run) bool { return was.ID == run.ID && was.Attempt == run.Attempt }) {
				return run.ID + " stays with its executor"
			}
		}
		return ""
	})

	m.holds[name] = &modelHold{end: end}
	m.note("held", name)
}

func (m *model) endHold() {
	name := pick(m, slices.Sorted(maps.Keys(m.holds))...)
	if name == "" {
		return
	}

	m.note("released", name)
	m.holds[name].end()
	delete(m.holds, name)
}

// limitIsHeld keeps a limit to one hold at a time, since a resume may end several.
func (m *model) limitIsHeld(limit string) bool {
	return m.holds["limit "+limit] != nil || m.holds["group "+limit] != nil || m.holds["snooze "+limit] != nil
}

func (m *model) pause() {
	m.pauseNamed(pick(m, "limit a", "limit b", "limit serial", "group a", "group b", "rule charge", "rule refund", "trigger tick", "trigger tick"))
}

func (m *model) pauseNamed(name string) {
	entity, id, _ := strings.Cut(name, " ")
	if m.holds[name] != nil || m.limitIsHeld(id) {
		return
	}

	request := fields{"id": id}
	if entity == "group" {
		entity = "limit"
		request["group"] = "x"
	}

	m.do(entity+".pause", request)
	m.hold(name, func() { m.do(entity+".resume", request) })
}

// snoozeLong has a run snooze its function for an hour.
func (m *model) snoozeLong() {
	function := m.drawFunction()
	if m.limitIsHeld(function) || m.setup.installing[function] {
		return
	}

	w := m.newWork()
	m.createItem(function, w, []fields{{"do": "snooze", "after": "1h", "hold": "limit"}}, fields{"priority": 9})
	m.eventually(ruleSnooze, func() string {
		run, err := try[api.Run](m.node, "run.get", fields{"id": w.run})
		if err != nil || run.RetryAt == 0 {
			return w.name + " does not start, although nothing holds its function"
		}
		return ""
	})

	m.hold("snooze "+function, func() {
		w.mayCancel = true
		m.do("run.cancel", fields{"id": w.run, "reason": "snoozed too long"}, api.IllegalTransition, api.NotFound)
		m.endSnooze(function)
	})
}

func (m *model) endSnooze(function string) {
	limit := fields{"id": function}
	switch {
	case m.setup.records[function] == nil && m.chance(50):
		code := ask[api.Function](m.node, "function.get", fields{"id": function}).Code
		m.do("function.update", fields{"id": function, "code": code + "\n# a new version\n"})
	case m.setup.records[function] == nil: // a function passes its snooze on to a limit that it joins
		m.do("limit.create", fields{"name": function, "functions": []string{function}})
		m.do("limit.resume", limit)
		m.do("limit.delete", limit)
	case m.chance(50):
		m.do("limit.resume", limit)
	default: // with the same id, as belfry apply does
		id := ask[api.Meta](m.node, "limit.get", limit).ID
		m.do("limit.delete", limit)
		m.do("limit.create", merged(m.setup.records[function], fields{"id": id}))
	}
}

// checkHolds finds code that began while a hold was in force.
func (m *model) checkHolds(journal []journalLine) {
	inForce := map[string]bool{}
	for _, l := range journal {
		switch l.What {
		case "held":
			inForce[l.Value] = true
		case "released":
			delete(inForce, l.Value)
		case "begin":
			if inForce["snooze "+l.Function] {
				m.finding(ruleSnooze, "%s began during the snooze of %s", l.Work, l.Function)
			}
			for _, name := range m.pausesOf(l, journal) {
				if inForce[name] {
					m.finding(ruleStart, "%s began during the pause of %s", l.Work, name)
				}
			}
		}
	}
}

// pausesOf returns the pauses that forbid the start of an attempt. Rules and triggers only hold runs that have not begun.
func (m *model) pausesOf(begin journalLine, journal []journalLine) []string {
	names := []string{"limit " + begin.Function}
	if begin.Group == "x" {
		names = append(names, "group "+begin.Function)
	}

	run := m.runs[begin.Run]
	first := journal[slices.IndexFunc(journal, func(l journalLine) bool { return l.Run == begin.Run })]
	mayHaveBegun := first != begin || begin.Attempt > 1 && killsSince(journal, run.CreatedDate, begin) > 0
	switch {
	case mayHaveBegun || run.CalledBy != nil || run.RetryOf != "":
		return names
	case strings.HasPrefix(begin.Work, "tick@"):
		return append(names, "trigger tick")
	default:
		return append(names, "rule "+m.workNamed(begin.Work).rule)
	}
}

// killsSince counts the kills between a time and a line. Each may have lost an attempt before that wrote to the journal.
func killsSince(journal []journalLine, since eventlog.Time, until journalLine) (kills int) {
	for _, l := range journal {
		if l.What == "killed" && l.MS >= int64(since) && l.Epoch <= until.Epoch {
			kills++
		}
	}
	return kills
}

// checkAttention demands that run.failures counts all work that a hold or an installation blocks.
func (m *model) checkAttention() {
	m.eventually(ruleAccounted, func() string {
		unlisted := m.countBlocked()
		answer, err := try[api.FailuresView](m.node, "run.failures", fields{"overdue_after": "1ms"})
		for _, e := range answer.Attention {
			if e.Kind == "overdue" && e.Remedy != "" {
				unlisted[e.Function.Name] -= e.Count
			}
		}

		for function, count := range unlisted {
			if count > 0 {
				return fmt.Sprintf("%d blocked runs of %s are missing in %+v (%v)", count, function, answer.Attention, err)
			}
		}
		return ""
	})
}

// countBlocked counts the runs of each function that cannot begin.
func (m *model) countBlocked() map[string]int {
	counts := map[string]int{}
	for _, job := range m.listJobs(fields{"status": api.Queued}) {
		function := job.Function.Name
		if function == "" || job.Held == nil || job.Held.Reason == api.HeldOneAtATime {
			continue
		}

		blocked := m.setup.installing[function] || m.holds["limit "+function] != nil || m.holds["snooze "+function] != nil
		if blocked || job.Held.Reason == api.HeldPaused {
			counts[function]++
		}
	}
	return counts
}
