package check

import (
	"encoding/json"
	"maps"
	"slices"
)

// aborts judges R9: each aborted task has one report, in the commit of its end.
type aborts struct {
	findings *Findings
	past     *past
	names    map[string]string // of functions, by id
	ids      map[string]string // of functions, by name
	onAbort  map[string]string // by the id of the task's function
	reports  map[string]bool   // the unfinished reports
	owed     map[string]owedReport
}

// owedReport is a report that the current commit must still create.
type owedReport struct {
	at      place
	handler string
}

func newAborts(findings *Findings, past *past) *aborts {
	return &aborts{
		findings: findings, past: past, names: map[string]string{}, ids: map[string]string{}, onAbort: map[string]string{},
		reports: map[string]bool{}, owed: map[string]owedReport{},
	}
}

// event judges an event before jobs applies it.
func (a *aborts) event(e *Event, j *jobs) {
	switch {
	case a.past.isLost():
	case e.Entity == "function":
		a.noteFunction(e)
	case e.Data.AbortOf != "":
		a.judgeReport(e)
	case e.verb == "completed", e.verb == "failed" && e.Data.Recorded:
		delete(a.reports, e.Subject)
	case e.verb == "canceled", e.verb == "failed":
		a.noteAbort(e, j)
		delete(a.reports, e.Subject)
	}
}

func (a *aborts) noteFunction(e *Event) {
	id := e.Subject
	if e.verb == "deleted" {
		delete(a.ids, a.names[id])
		delete(a.names, id)
		delete(a.onAbort, id)
		return
	}

	if name := e.Data.name(); name != "" {
		delete(a.ids, a.names[id])
		a.names[id] = name
		a.ids[name] = id
	}

	if e.Data.Task != nil {
		var task struct {
			OnAbort string `json:"on_abort"`
		}
		_ = json.Unmarshal(e.Data.Task, &task) // an unreadable task names no function
		a.onAbort[id] = task.OnAbort
	}
}

func (a *aborts) noteAbort(e *Event, j *jobs) {
	l := j.get(e.Subject)
	if l == nil || a.reports[l.ID] {
		return
	}

	run := j.runs[l.ID]
	hasSender := l.Rule() == "" && (run == nil || run.Trigger == "")
	if !hasSender && l.Status == queued {
		return
	}

	handler := a.onAbort[l.target]
	if a.names[handler] == "" {
		handler = a.ids[handler]
	}
	if handler != "" {
		a.owed[l.ID] = owedReport{at: e.place(), handler: handler}
	}
}

func (a *aborts) judgeReport(e *Event) {
	of := e.Data.AbortOf
	want, isOwed := a.owed[of]
	delete(a.owed, of)
	a.reports[e.Subject] = true

	switch {
	case !isOwed:
		a.findings.fail("R9", e.place(), "item %s at %d reports %s, which needs no report in this commit", e.Subject, e.Seq, of)
	case e.Data.target() != want.handler:
		a.findings.fail("R9", e.place(), "item %s at %d reports %s to %s, and not to %s", e.Subject, e.Seq, of, e.Data.target(), want.handler)
	}
}

func (a *aborts) judgeCommit() {
	if len(a.owed) == 0 {
		return
	}

	for _, id := range slices.Sorted(maps.Keys(a.owed)) {
		at := a.owed[id].at
		a.findings.fail("R9", at, "%s is aborted at %d, and that commit has no report of it", id, at.seq)
	}
	clear(a.owed)
}
