package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// calendarDraft is a calendar that is about to be stored.
type calendarDraft struct {
	header
	eventlog.CalendarSpec
}

func (c *calendarDraft) copy() draft { d := *c; return &d }

func (c *calendarDraft) load(r projection.Record) { c.CalendarSpec = r.(*projection.Calendar).Spec }

func (c *calendarDraft) normalize(string) {}

func (c *calendarDraft) created() eventlog.Payload {
	return &eventlog.CalendarCreated{Name: c.Name, Spec: c.CalendarSpec}
}

func (c *calendarDraft) check(By, draft) []error { return nil }

func (c *calendarDraft) resolve(runner, *projection.State, draft) error { return nil }
