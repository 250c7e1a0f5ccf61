package check

import "strings"

// hooks holds the subjects of the hooks that exist, by id.
type hooks map[string]string

// event follows an event of a hook.
func (h hooks) event(e *Event) {
	if e.verb == "deleted" {
		delete(h, e.Subject)
	} else if len(e.Data.Subject) == 1 {
		h[e.Subject] = e.Data.Subject[0]
	}
}

// judgeMessage judges that a hook sends only while it exists, and only under its subject (M1).
func (h hooks) judgeMessage(e *Event, findings *Findings) {
	if e.Data.Hook == "" || len(e.Data.Subject) != 1 {
		return
	}
	if own, exists := h[e.Data.Hook]; !exists || !strings.HasPrefix(e.Data.Subject[0]+".", own+".") {
		findings.fail("M1", e.place(), "%s at %d has the subject %s, which its hook %s may not send", e.Subject, e.Seq, e.Data.Subject[0], e.Data.Hook)
	}
}
