package check

import (
	"slices"
	"strings"
)

func (x *Effect) ofSignal() bool { return x.Did == didSignal || x.Did == didFindNoRun }

// noteActor notes that a rule acts on a job. Several rules may signal the same one.
func (h *heard) noteActor(job string, r *rule) {
	if h.actedOn == nil {
		h.actedOn = map[string][]string{}
	}
	h.actedOn[job] = joined(h.actedOn[job], r.self)
}

// judgeSignal judges that a signal is that of its rule, and has the rights of no user (M2). steps judges the wait that it ends.
func (f *effects) judgeSignal(l *Job, e *Event, p *promise) {
	if e.verb != "signaled" {
		return
	}
	f.signaled = p

	if p.Key != l.Key() {
		f.findings.fail("M1", e.place(), "%s at %d says that %s has the key %q; it has %q", p.of.what, e.Seq, l.ID, p.Key, l.Key())
	}
	if strings.TrimSpace(e.Data.name()) != p.rule.signal || e.Actor != system {
		f.findings.fail("M2", e.place(), "%s gets the signal %q from %s at %d; rule %s sends %q, from %s", l.ID, e.Data.name(), e.Actor, e.Seq, p.Rule, p.rule.signal, system)
	}
	if named := e.Data.FromRule.ID; named != "" && named != p.Rule { // earlier releases name no rule
		f.findings.fail("M2", e.place(), "the signal for %s at %d names the rule %s; %s has sent it", l.ID, e.Seq, named, p.Rule)
	}
	f.judgeSpared(l, e, p)
}

// judgeUnheard judges M2: a rule drops the signal of a new message only if no job of its key continues.
func (f *effects) judgeUnheard() {
	for _, p := range f.unheard {
		for _, l := range f.keys.open[p.Key] {
			if p.of.original == nil && !l.stopping && !slices.Contains(f.created, l) {
				f.findings.fail("M2", p.of.at, "%s at %d finds no run with the key %q, and %s is unfinished", p.of.what, p.of.at.seq, p.Key, l.ID)
			}
		}
	}
	f.unheard = nil
}

// isSignalOfRule says that Belfry itself sends a new signal, which only rules do.
func (f *effects) isSignalOfRule(e *Event) bool {
	return len(f.rules.byID) > 0 && e.verb == "signaled" && e.Actor == system && e.Data.PassedOn == nil
}
