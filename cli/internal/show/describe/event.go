package describe

import (
	"cmp"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// snoozeInShort is the event of a snooze in a line of the audit.
func snoozeInShort(d eventlog.Snoozed) string {
	text := "until " + render.Time(d.Until)
	switch {
	case d.Group != nil:
		text += ", with its group " + GroupName(d.Group)
	case d.Holds != "":
		text += ", with the runs of " + d.Holds
	}
	if d.Reason != "" {
		text += ": " + render.Printable(d.Reason)
	}
	return text
}

// Message is a stored message in a line of the audit: what the rules did comes before its data.
func Message(m eventlog.MessageSent) string {
	var did []string
	for _, e := range m.Effects {
		did = append(did, string(e.Did)+" "+cmp.Or(e.Error, e.Key, e.Item))
		if e.Warning != "" {
			did = append(did, "warning: "+e.Warning)
		}
	}
	for _, rule := range m.Dropped {
		did = append(did, "dropped by "+rule)
	}
	subject := m.Subject
	if words := strings.Split(subject, "."); m.Event != "" && len(words) == 5 { // the event has a line of its own, with the id
		subject = words[2] + "." + words[4]
	}
	return strings.TrimSpace(subject + ": " + strings.Join(did, ", ") + " " + string(m.Data))
}

// StepEvent is the data of an event about a step or a snooze in a line of the audit; "" for other events.
func StepEvent(e api.Event) string {
	switch _, verb, _ := strings.Cut(strings.TrimPrefix(string(e.Type), "belfry."), "."); verb {
	case "step_ended":
		if d, err := render.Decode[eventlog.StepEnded](e.Data); err == nil && d.Skipped {
			return d.Name + ": skipped"
		} else if err == nil {
			return d.Name + ": " + cmp.Or(resultText(d.Kind, d.Signal, d.FromRule, d.Result, d.Error), "over")
		}
	case "snoozed":
		if d, err := render.Decode[eventlog.Snoozed](e.Data); err == nil {
			return snoozeInShort(d)
		}
	case "suspended":
		if d, err := render.Decode[eventlog.Suspended](e.Data); err == nil {
			calls := cmp.Or(d.Calls, new(eventlog.Calls)).Count()
			return "waits " + Wait(&api.Wait{Wait: d.Wait, Calls: calls, CallsLeft: calls})
		}
	}
	return ""
}
