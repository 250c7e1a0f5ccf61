package projection

import "github.com/belfryhq/belfry/eventlog"

// FunctionPause is the pause of a function. It is no part of the spec, so that no update or deploy ends it.
type FunctionPause struct {
	Since  eventlog.Time `json:"since"`
	By     string        `json:"by"`
	Reason string        `json:"reason"`
}

func changesPause(e *eventlog.Event) bool {
	switch e.Data.(type) {
	case *eventlog.FunctionPaused, *eventlog.FunctionResumed:
		return true
	}
	return false
}

// pauseAfter takes an event for which changesPause is true.
func (f *Function) pauseAfter(e *eventlog.Event) *FunctionPause {
	d, pauses := e.Data.(*eventlog.FunctionPaused)
	if !pauses {
		return nil
	}

	pause := &FunctionPause{Since: e.Time, By: e.Actor, Reason: d.Reason}
	if f.Paused != nil {
		pause.Since = f.Paused.Since
	}
	return pause
}

// isPaused takes the id of a function or an automation.
func (s *State) isPaused(target string) bool {
	f := s.FunctionByRef(target, true)
	return f != nil && f.Paused != nil
}
