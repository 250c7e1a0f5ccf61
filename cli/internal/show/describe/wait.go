package describe

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// waitsFor is what ends a wait, in a few words; "" for nil.
func waitsFor(w *api.Wait) string {
	switch {
	case w == nil:
		return ""
	case len(w.Signals) > 0:
		return "signal " + strings.Join(w.Signals, " or ") + FromUsers(w.By) + inPlaceOf(w.InPlaceOf)
	case w.Kind == eventlog.StepWaitFor:
		return "signal " + render.Hidden + FromUsers(w.By)
	case w.Kind == eventlog.StepCallEach:
		return fmt.Sprintf("%d of %d calls of %s", w.CallsLeft, w.Calls, cmp.Or(w.Step, render.Hidden))
	case w.Kind == eventlog.StepCall:
		return "call " + cmp.Or(w.Step, render.Hidden)
	}
	return "time"
}

// FromUsers names the users whose signals end a wait. It is empty if those of all users do.
func FromUsers(by []string) string {
	if len(by) == 0 {
		return ""
	}
	return " from " + strings.Join(by, " or ")
}

// Wait completes "the run waits".
func Wait(w *api.Wait) string {
	switch {
	case w.Kind == eventlog.StepSleep:
		return "until " + render.Time(w.Until)
	case w.Until != 0:
		return "for " + waitsFor(w) + ", until " + render.Time(w.Until)
	case len(w.Signals) > 0, w.Kind == eventlog.StepWaitFor:
		return "for " + waitsFor(w) + ", without a timeout"
	}
	return "for " + waitsFor(w)
}

// WaitColumns are added to a table in which something waits.
func WaitColumns[R any](waitOf func(R) *api.Wait) []render.Column[R] {
	return []render.Column[R]{
		{Head: "WAITS FOR", Cell: func(r R) string { return waitsFor(waitOf(r)) }},
		{Head: "UNTIL", Cell: func(r R) string { return render.Time(cmp.Or(waitOf(r), new(api.Wait)).Until) }},
	}
}

// WaitFields returns the fields waiting and held of an item or a run, in words.
func WaitFields(w *api.Wait, h *api.Held) map[string]string {
	shown := map[string]string{}
	if w != nil {
		shown["waiting"] = Wait(w) + " (since " + render.Time(w.Since) + ")"
	}
	if h != nil {
		shown["held"] = Held(h)
	}
	return shown
}

// inPlaceOf names the approvers whom a hand-over has replaced.
func inPlaceOf(users []string) string {
	if len(users) == 0 {
		return ""
	}
	return " in place of " + strings.Join(users, " or ")
}
