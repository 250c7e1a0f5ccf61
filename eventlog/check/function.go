package check

// draftVersion is the version in the events of a run that tests unsaved code.
const draftVersion = -1

// function is the newest version of a function, or the revision of an automation.
type function struct {
	version    int
	gone       uint64 // the sequence of its deletion, or 0
	automation bool
}

// functions holds the newest version of each function and automation.
type functions struct {
	findings *Findings
	byID     map[string]*function
}

func (f *functions) event(e *Event) {
	known := f.byID[e.Subject]
	switch {
	case known == nil && e.verb == "created":
		f.byID[e.Subject] = &function{version: e.Data.version()}
		return
	case known == nil:
		f.findings.fail("R1", e.place(), "%s at %d is of function %s, which was never created", e.Type, e.Seq, e.Subject)
		return
	case e.verb == "deleted":
		known.gone = e.Seq
		return
	}
	if e.verb == "created" { // a new life: the versions go on
		known.gone = 0
	}
	if until := e.Data.resolvedUntil(); until >= e.Seq {
		f.findings.fail("R1", e.place(), "%s at %d resolves the failures of function %s up to %d, which are still to come", e.Type, e.Seq, e.Subject, until)
	}
	next := e.Data.version()
	if next == 0 {
		if d := e.Data; d.Code || d.Files || d.Lock || d.Task != nil {
			f.findings.fail("C6", e.place(), "function %s gets other code, files, another lock or another task at %d, and keeps version %d", e.Subject, e.Seq, known.version)
		}
		return
	}
	if next != known.version+1 {
		f.findings.fail("C6", e.place(), "function %s gets version %d at %d, after %d", e.Subject, next, e.Seq, known.version)
	}
	known.version = next
}

// automation notes an event of an automation. Each one makes a new version.
func (f *functions) automation(e *Event) {
	known := &function{version: int(e.Revision), automation: true}
	if e.verb == "deleted" {
		known.gone = e.Seq
	}
	f.byID[e.Subject] = known
}

// judgeVersion judges an attempt that ended. It ran the newest version at the time of its
// claim unless it has steps (C6), of a function that was not deleted (C7).
func (f *functions) judgeVersion(l *Job, c *Claim, e *Event) {
	ran := e.Data.FunctionVersion
	if ran == 0 || f.byID[c.target] == nil {
		return
	}
	switch {
	case c.gone != 0 && e.verb == "completed":
		f.findings.fail("C7", e.place(), "%s %s, claimed at %d, completes at %d with function %s, which was deleted at %d", l.Kind, l.ID, c.Seq, e.Seq, c.target, c.gone)
	case ran != c.version && !l.lasts():
		f.findings.fail("C6", e.place(), "%s %s ran version %d of %s, the newest at its claim at %d was %d", l.Kind, l.ID, ran, c.target, c.Seq, c.version)
	}
}
