package check

import (
	"encoding/json"
	"maps"
	"slices"
)

// aborts judges R9: each aborted task has one report, and each failure one item of on_failure, in the commit of its end.
type aborts struct {
	findings *Findings
	past     *past
	names    map[string]string // of functions, by id
	ids      map[string]string // of functions, by name
	onAbort  map[string]string // by the id of the task's function
	reports  map[string]bool   // the unfinished reports
	owed     map[string]owedReport

	onFailure   map[string]string // the id of the handler, by that of the function
	handling    map[string]bool   // the unfinished jobs of failure handlers
	owedHandler map[string]owedReport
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
		onFailure: map[string]string{}, handling: map[string]bool{}, owedHandler: map[string]owedReport{},
	}
}

// event judges an event before jobs applies it.
func (a *aborts) event(e *Event, j *jobs) {
	switch {
	case a.past.isLost():
	case e.Entity == "function":
		a.noteFunction(e)
	case e.Data.Handles != nil:
		a.handling[e.Subject] = true
		if e.Data.RetryOf == "" {
			a.judgeReport(e, a.owedHandler)
		}
	case e.Data.AbortOf != "":
		a.judgeReport(e, a.owed)
	case e.verb == "completed", e.verb == "canceled", e.verb == "failed":
		a.noteEnd(e, j)
		delete(a.reports, e.Subject)
		delete(a.handling, e.Subject)
	}
}

func (a *aborts) noteEnd(e *Event, j *jobs) {
	if e.verb == "completed" || a.handling[e.Subject] {
		return
	}

	if !e.Data.Recorded && !e.Data.Moved {
		a.noteAbort(e, j)
	}
	if e.verb == "failed" {
		a.noteFailure(e, j)
	}
}

func (a *aborts) noteFailure(e *Event, j *jobs) {
	l := j.get(e.Subject)
	if run := j.runs[e.Subject]; l == nil || run != nil && run.try {
		return
	}

	if handler := a.onFailure[l.target]; handler != "" {
		a.owedHandler[l.ID] = owedReport{at: e.place(), handler: handler}
	}
}

func (a *aborts) noteFunction(e *Event) {
	id := e.Subject
	if e.verb == "deleted" {
		delete(a.ids, a.names[id])
		delete(a.names, id)
		delete(a.onAbort, id)
		delete(a.onFailure, id)
		return
	}

	if name := e.Data.name(); name != "" {
		delete(a.ids, a.names[id])
		a.names[id] = name
		a.ids[name] = id
	}

	if e.Data.OnFailure != nil {
		var handler struct {
			ID string `json:"id"`
		}
		_ = json.Unmarshal(e.Data.OnFailure, &handler) // null names no function
		a.onFailure[id] = handler.ID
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

func (a *aborts) judgeReport(e *Event, owed map[string]owedReport) {
	of := e.Data.AbortOf
	want, isOwed := owed[of]
	delete(owed, of)
	a.reports[e.Subject] = true

	switch {
	case !isOwed:
		a.findings.fail("R9", e.place(), "item %s at %d reports %s, which needs no report in this commit", e.Subject, e.Seq, of)
	case e.Data.target() != want.handler:
		a.findings.fail("R9", e.place(), "item %s at %d reports %s to %s, and not to %s", e.Subject, e.Seq, of, e.Data.target(), want.handler)
	}
}

func (a *aborts) judgeCommit() {
	a.judgeMissing(a.owed, "%s is aborted at %d, and that commit has no report of it")
	a.judgeMissing(a.owedHandler, "%s fails at %d, and that commit has no item of its on_failure")
}

func (a *aborts) judgeMissing(owed map[string]owedReport, format string) {
	if len(owed) == 0 {
		return
	}

	for _, id := range slices.Sorted(maps.Keys(owed)) {
		at := owed[id].at
		a.findings.fail("R9", at, format, id, at.seq)
	}
	clear(owed)
}
