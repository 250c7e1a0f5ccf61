package check

import (
	"maps"
	"slices"
	"strings"
)

// hooks holds the hooks that exist, by id.
type hooks map[string]hook

type hook struct {
	subject string
	headers []string // in lower case
}

// delivery is what a message keeps of its HTTP request.
type delivery struct {
	Headers map[string]string `json:"headers"`
}

// event follows an event of a hook.
func (h hooks) event(e *Event) {
	if e.verb == "deleted" {
		delete(h, e.Subject)
		return
	}

	changed := h[e.Subject]
	if len(e.Data.Subject) == 1 {
		changed.subject = e.Data.Subject[0]
	}
	if e.Data.Headers != nil {
		changed.headers = strings.Fields(strings.ToLower(strings.ReplaceAll(*e.Data.Headers, ",", " ")))
	}
	h[e.Subject] = changed
}

// judgeMessage judges that a hook sends only while it exists, under its subject, and with the headers that it names (M1).
func (h hooks) judgeMessage(e *Event, findings *Findings) {
	if e.Data.Hook == "" || len(e.Data.Subject) != 1 {
		return
	}

	own, exists := h[e.Data.Hook]
	if !exists || !strings.HasPrefix(e.Data.Subject[0]+".", own.subject+".") {
		findings.fail("M1", e.place(), "%s at %d has the subject %s, which its hook %s may not send", e.Subject, e.Seq, e.Data.Subject[0], e.Data.Hook)
	}

	for _, name := range slices.Sorted(maps.Keys(e.Data.Delivery.Headers)) {
		if !slices.Contains(own.headers, name) {
			findings.fail("M1", e.place(), "%s at %d has the header %s, which its hook %s does not name", e.Subject, e.Seq, name, e.Data.Hook)
		}
	}
}
