package eventlog

import "encoding/json/jsontext"

// Overlap says whether a trigger may start a run while another of its runs is open.
type Overlap string

// The values of a trigger's overlap.
const (
	OverlapSkip  Overlap = "skip"
	OverlapAllow Overlap = "allow"
	OverlapQueue Overlap = "queue" // the newest waiting occurrence runs when the open run has ended
)

// CatchUp says what follows for missed occurrences.
type CatchUp string

// The values of a trigger's catch_up.
const (
	CatchUpLatest CatchUp = "latest" // one run for all of them
	CatchUpNone   CatchUp = "none"
	CatchUpAll    CatchUp = "all" // a run for each, the oldest first
)

// TriggerOpenRunsMax bounds the runs of one trigger that have not ended.
const TriggerOpenRunsMax = 500

// TriggerSpec holds the fields of a trigger. Callers set all but Anchor, ServedUntil and NextRun.
type TriggerSpec struct {
	Description   string         `json:"description"`
	Key           string         `json:"key,omitzero" cbor:"key,omitempty"` // never changes, and gives the id; runs do not take it
	CronSchedule  string         `json:"cron_schedule"`
	TimeZone      string         `json:"time_zone,omitzero"` // of CronSchedule, such as Europe/Berlin; "": UTC
	Function      Ref            `json:"function,omitzero"`  // either this or Automation is set
	Automation    Ref            `json:"automation,omitzero"`
	Data          jsontext.Value `json:"data"`
	Active        Flag           `json:"active"`
	RunningUser   UserID         `json:"running_user"` // "": the trigger's creator
	Overlap       Overlap        `json:"overlap"`
	CatchUp       CatchUp        `json:"catch_up"`
	CatchUpWindow Duration       `json:"catch_up_window"`
	Jitter        Duration       `json:"jitter,omitzero"`
	StartsAt      Time           `json:"starts_at,omitzero"`
	EndsAt        Time           `json:"ends_at,omitzero"`
	Retry         *Retry         `json:"retry"`                 // nil: the function's
	Priority      int            `json:"priority,omitzero"`     // of its runs
	StartWithin   Duration       `json:"start_within,omitzero"` // likewise
	Pool          string         `json:"pool,omitzero"`         // replaces that of the function, which must be a Task
	Timeout       Duration       `json:"timeout,omitzero"`      // likewise
	Calendar      Ref            `json:"calendar,omitzero"`
	OnClosed      OnClosed       `json:"on_closed,omitzero"` // set with Calendar; an Updated that empties it removes the calendar
	Anchor        Time           `json:"anchor"`             // @every counts from here
	// ServedUntil is the end of a day that had had its run when the times changed. Occurrences up to it get no run.
	ServedUntil Time `json:"served_until,omitzero" cbor:"served_until,omitempty"`
	// NextRun is the first undecided occurrence. It is 0 if there is none, or while the
	// trigger is paused. Every event that may change it states it, so that folding the log
	// needs no cron expressions.
	NextRun Time `json:"next_run,omitzero"`

	Applied *Applied `json:"applied,omitzero" cbor:"applied,omitempty"` // nil unless a project owns it
}

// Target is the id of the function or automation that the trigger runs.
func (t *TriggerSpec) Target() string { return t.Function.ID + t.Automation.ID }

// TriggerCreated holds the whole trigger. Occurrences count from the event's time, and after
// a new cron expression from the time of its Updated.
type TriggerCreated struct {
	Name string `json:"name"`
	TriggerSpec
}

// TriggerPaused ends the schedule until the trigger is resumed. For a paused trigger it changes Until.
type TriggerPaused struct {
	Until  Time   `json:"until,omitzero"` // Belfry resumes it then
	Reason string `json:"reason,omitzero"`
}

// TriggerResumed starts the schedule again, from the event's time. If the trigger was decided by a
// clock that was ahead, an Updated in the same commit sets decided_up_to back to that time.
type TriggerResumed struct {
	Reason  string `json:"reason,omitzero"`
	Since   Time   `json:"since,omitzero"` // the Until of the pause, if that has ended it: occurrences count from then, inclusive
	NextRun Time   `json:"next_run,omitzero"`
}

// TriggerRescheduled states the next run of an active trigger after its calendar, or the rules of its time zone, have changed.
type TriggerRescheduled struct {
	NextRun Time `json:"next_run,omitzero"`
}

// Span is a series of occurrences. From is the first and To the last of them.
type Span struct {
	From  Time `json:"from"`
	To    Time `json:"to"`
	Count int  `json:"count"`
}

// TriggerFired creates a run for an occurrence, or by hand. It holds all that the run needs.
type TriggerFired struct {
	Run          string `json:"run"`
	Attempt      int    `json:"attempt"` // always 0
	ScheduledFor Time   `json:"scheduled_for"`
	Due          Time   `json:"due,omitzero"`    // ScheduledFor plus jitter; absent without jitter
	Manual       bool   `json:"manual,omitzero"` // by hand, outside the schedule
	// Overlap is the rule that allowed this run. Under OverlapSkip, the trigger had no other
	// open run. Earlier releases left it out, and ignored runs by hand.
	Overlap     Overlap        `json:"overlap,omitzero"`
	Name        string         `json:"name"`               // the trigger's
	TimeZone    string         `json:"time_zone,omitzero"` // likewise
	Function    Ref            `json:"function,omitzero"`
	Automation  Ref            `json:"automation,omitzero"`
	Data        jsontext.Value `json:"data,omitzero"`
	RunningUser string         `json:"running_user"`
	Retry       *Retry         `json:"retry,omitzero"`
	Priority    int            `json:"priority,omitzero"`
	StartWithin Duration       `json:"start_within,omitzero"` // counts from Due, or else from ScheduledFor
	Pool        string         `json:"pool,omitzero"`         // the trigger's own pool; absent for that of the function
	Timeout     Duration       `json:"timeout,omitzero"`      // the trigger's own timeout; absent for that of the function
	// Missed are the missed occurrences that this run replaces, including its own. It is
	// absent for a run in time.
	Missed *Span `json:"missed,omitzero"`
	// MovedFrom is the time on a closed day from which the calendar has moved the occurrence. It is absent if the day of
	// ScheduledFor has that occurrence itself.
	MovedFrom Time `json:"moved_from,omitzero"`
	// Backfill is set for a run of a backfill. Such a run is Manual, and Due is the event's time.
	Backfill *BackfillStep `json:"backfill,omitzero"`
	NextRun  Time          `json:"next_run,omitzero"`

	// Trace is the W3C trace context of the request for a manual run.
	Trace *Trace `json:"trace,omitzero"`

	// Continues is the run whose finished work the run of a missing time keeps. The fields below are as in RunCreated.
	Continues     string           `json:"continues,omitzero"`
	Steps         []RunStep        `json:"steps,omitzero"`
	KeptCalls     []KeptCalls      `json:"kept_calls,omitzero"`
	Answers       []ScheduleAnswer `json:"answers,omitzero"`
	CopyFrom      string           `json:"copy_from,omitzero"`
	InheritedUser *FormerUser      `json:"inherited_user,omitzero"`
}

// TriggerSkipped says why occurrences got no run.
type TriggerSkipped struct {
	Span
	Reason  Skip `json:"reason"`
	NextRun Time `json:"next_run,omitzero"`
}

// Skip is why occurrences were skipped.
type Skip string

// The reasons.
const (
	SkipOverlap Skip = "overlap" // another run was open
	SkipMissed  Skip = "missed"  // a later run replaces them, or catch_up is none
	SkipExpired Skip = "expired" // missed for longer than catch_up_window
	SkipBacklog Skip = "backlog" // the trigger has too many open runs
	SkipPaused  Skip = "paused"  // the trigger was paused before they were decided
	SkipDeleted Skip = "deleted" // the trigger was deleted before they were decided
	SkipChanged Skip = "changed" // they waited for a run, and an update changed the schedule
	// SkipRepeated: the occurrence had had its run before a change of the times or of the calendar moved it.
	SkipRepeated Skip = "repeated"
	// SkipRestored: they were overdue after a restore. The operator chose to skip them, or changed the schedule during the hold.
	SkipRestored Skip = "restored"
)

// Skips lists all reasons.
func Skips() []Skip {
	return []Skip{SkipOverlap, SkipMissed, SkipExpired, SkipBacklog, SkipPaused, SkipDeleted, SkipRestored, SkipChanged, SkipRepeated}
}

func (*TriggerCreated) verb() string     { return "created" }
func (*TriggerPaused) verb() string      { return "paused" }
func (*TriggerResumed) verb() string     { return "resumed" }
func (*TriggerRescheduled) verb() string { return "rescheduled" }
func (*TriggerFired) verb() string       { return "fired" }
func (*TriggerSkipped) verb() string     { return "skipped" }
