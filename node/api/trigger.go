package api

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// Trigger is a schedule: it starts runs of a function or an automation at the times of a cron expression.
type Trigger struct {
	Meta
	eventlog.TriggerSpec
	Edits
	RunningUser eventlog.Ref `json:"running_user"`
	// Words is the cron expression in English, such as "at 12:00 UTC on Fridays".
	Words string `json:"words,omitzero"`
	// Note says what may surprise about the schedule, as in Previewed.
	Note        string        `json:"note,omitzero"`
	LastRun     *LastRun      `json:"last_run,omitzero"`
	PauseReason string        `json:"pause_reason,omitzero"`
	PausedUntil eventlog.Time `json:"paused_until,omitzero"`
	Backfill    *Backfill     `json:"backfill,omitzero"`
	// DecidedUpTo is the time up to which no due time is left to decide.
	DecidedUpTo eventlog.Time `json:"decided_up_to,omitzero"`
	// Seam is set only in the response to an update that changes the due times.
	Seam *Seam `json:"seam,omitzero"`

	Masked []string `json:"masked,omitzero"` // the fields that have *** in place of an encrypted value
	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}

// Seam shows where the old due times of a changed schedule end, and where the new ones begin.
type Seam struct {
	Last eventlog.Time `json:"last,omitzero"` // the last due time that got a run before the change
	Next eventlog.Time `json:"next,omitzero"` // the first due time after the change; during a pause without an end, as if it ended now
	// Warning is set if a schedule that is due at most daily now has a day without a run.
	Warning string `json:"warning,omitzero"`
}

// LastRun is a schedule's newest run.
type LastRun struct {
	ID           string        `json:"id"`            // the id of the run
	Status       Status        `json:"status"`        // the state of the run
	ScheduledFor eventlog.Time `json:"scheduled_for"` // its due time
}

// TriggerList filters schedules.
type TriggerList struct {
	List
	Active   *bool     `json:"active,omitzero"`    // selects the active or the paused schedules
	Function *RefInput `json:"function,omitzero"`  // selects the schedules of this function or automation
	Name     string    `json:"name,omitzero"`      // a part of the name, in upper or lower case
	TimeZone string    `json:"time_zone,omitzero"` // selects the schedules in this time zone, such as Europe/Berlin or UTC
	Key      string    `json:"key,omitzero"`       // selects by key; with * at its end, by the beginning of the key
	Where    *Where    `json:"where,omitzero"`     // selects by values in the data, such as {"customer.id": 5}
}

// Pause names the schedule or the rule to pause or to resume.
type Pause struct {
	ID         string  `json:"id,omitzero"`
	IfRevision *uint64 `json:"if_revision,omitzero"`
	Reason     string  `json:"reason,omitzero"`
	// Until is when Belfry resumes a paused schedule. Without an offset it is local to the schedule.
	Until string `json:"until,omitzero"`
	// KeepMessages lets a paused rule continue to create items, which wait for the resume. Defaults to true,
	// and false drops the messages. For a rule that is already paused, it defaults to the present value.
	KeepMessages *bool `json:"keep_messages,omitzero"`
}

// TriggerRun asks for a manual run of a schedule. Wait is a duration: the
// response comes when the run has ended, or when the wait is over.
type TriggerRun struct {
	ID  string `json:"id,omitzero"`
	Key string `json:"key,omitzero"` // in place of ID
	// Data replaces the schedule's data for this run.
	Data jsontext.Value `json:"data,omitzero"`
	Wait string         `json:"wait,omitzero"`
	// Overlap replaces the schedule's overlap for this run. With "skip" the request is refused while
	// another run of the schedule has not ended.
	Overlap *string `json:"overlap,omitzero"`
}

// TriggerInput creates or updates a schedule. An empty StartsAt or EndsAt removes it.
type TriggerInput struct {
	ID            string         `json:"id,omitzero"`
	IfRevision    *uint64        `json:"if_revision,omitzero"`
	Name          *string        `json:"name,omitzero"`
	Description   *string        `json:"description,omitzero"`
	CronSchedule  *string        `json:"cron_schedule,omitzero"`
	TimeZone      *string        `json:"time_zone,omitzero"`
	Function      *RefInput      `json:"function,omitzero"`
	Automation    *RefInput      `json:"automation,omitzero"`
	Data          jsontext.Value `json:"data,omitzero"`
	Active        *bool          `json:"active,omitzero"`
	RunningUser   *RefInput      `json:"running_user,omitzero"`
	Overlap       *string        `json:"overlap,omitzero"`
	CatchUp       *string        `json:"catch_up,omitzero"`
	CatchUpWindow *string        `json:"catch_up_window,omitzero"`
	Jitter        *string        `json:"jitter,omitzero"`
	StartsAt      *string        `json:"starts_at,omitzero"`
	EndsAt        *string        `json:"ends_at,omitzero"`
	Retry         *RetryInput    `json:"retry,omitzero"`
	Priority      *int           `json:"priority,omitzero"`
	StartWithin   *string        `json:"start_within,omitzero"`
	Pool          *string        `json:"pool,omitzero"`
	Timeout       *string        `json:"timeout,omitzero"`
	Calendar      *RefInput      `json:"calendar,omitzero"`
	OnClosed      *string        `json:"on_closed,omitzero"`
	// Key names the schedule in an update, in place of ID. Again is for a create.
	Key   *string `json:"key,omitzero"`
	Again *string `json:"again,omitzero"` // what a create does if a schedule has its Key: refuse it, keep the old one, or replace its fields
	Options
}

// Preview asks for the due times of a schedule, or of an expression in a time zone.
type Preview struct {
	ID           string    `json:"id,omitzero"`
	Key          string    `json:"key,omitzero"`           // in place of ID
	CronSchedule string    `json:"cron_schedule,omitzero"` // a cron expression, in place of ID
	TimeZone     string    `json:"time_zone,omitzero"`     // the time zone; default: UTC, or that of the schedule
	Calendar     *RefInput `json:"calendar,omitzero"`      // the calendar; default: none, or that of the schedule
	OnClosed     string    `json:"on_closed,omitzero"`     // skips a due time on a closed day, or moves it to the next or the previous open day
	Count        *int      `json:"count,omitzero"`         // how many times to return, at most PreviewMax; default: PreviewDefault
	From         string    `json:"from,omitzero"`          // only due times after this time, or from this date on; default: now
	Strong       bool      `json:"strong,omitzero"`
}

// Previewed lists due times. It may have fewer times than the request asked for.
type Previewed struct {
	Times []eventlog.Time `json:"times"` // the next due times
	// Words is the cron expression in English, such as "at 12:00 UTC on Fridays".
	Words string `json:"words,omitzero"`
	// Note says how Belfry reads the expression, if it looks like a mistake. It also names the days of the next
	// year on which clocks change and a due time does not exist or comes twice.
	Note string `json:"note,omitzero"`
}

func triggerKind() Kind {
	fields := []Field{
		{Name: "name", Means: "a name of at most 200 characters; it need not be unique. Default with a `key`: the name of the function", Help: "its `NAME` (default with --key: the function's)"},
		descriptionField(),
		{
			Name: "key", Means: "your own identifier, at most 500 characters: no other schedule has it. It never changes",
			Help: "its `KEY`, such as customer/42/digest: no other schedule has it",
		},
		{Name: "cron_schedule", Means: "the [cron expression](../cron-syntax.md): five or six fields, a macro such as `@daily`, or `@every 90m`", Flag: "cron", Help: "when: an `EXPRESSION` such as '0 12 * * 5', '@daily' or '@every 90s'"},
		{Name: "time_zone", Means: "the time zone of `cron_schedule`, such as `Europe/Berlin`; default: `UTC`", Help: "the `ZONE` of the cron expression, such as Europe/Berlin (default: UTC)"},
	}
	fields = append(fields, jobFields()...)
	fields = append(fields,
		Field{Name: "active", Means: "`false` while it is paused", Help: "activate the schedule; --active=false pauses it"},
		runningUserField(),
		Field{Name: "overlap", Means: "whether a due time is skipped, waits or runs while another run is unfinished", Help: "`WHAT` to do while an earlier run has not ended: skip, queue or allow (default: skip)"},
		Field{Name: "catch_up", Means: "which missed due times run after an outage", Help: "`WHAT` to do after missed due times: latest, all or none (default: latest)"},
		Field{Name: "catch_up_window", Means: "how old a missed due time may be and still run, from `1m` to `366d`", Help: "how long a missed due time may still run: a `DURATION` (default: 24h)"},
		Field{Name: "jitter", Means: "delays each run by a random time up to this; at most `1d`", Help: "spread the starts over a `DURATION`"},
		Field{Name: "starts_at", Means: "no due time comes before this time; without an offset, it is local in `time_zone`", Help: "no run before `TIME`, local to its time zone; '' removes it"},
		Field{Name: "ends_at", Means: "no due time comes after this time; without an offset, it is local in `time_zone`", Help: "no run after `TIME`, as --starts-at; '' removes it"},
		retryField(),
		Field{Name: "priority", Means: "the priority of its runs: among the runs that are due, those with the highest number run first", Help: "higher `NUMBER`s first among the runs that are due", Default: "0"},
		startWithinField("a run"),
		Field{Name: "pool", Means: "the pool of its runs; absent for that of the function. Only for the task of an application", Help: "the `POOL` of its runs, if the function is an application's task (default: the function's)"},
		Field{Name: "timeout", Means: "how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application", Help: "how long a run may take, if the function is an application's task: a `DURATION` such as 90s (default: the function's)"},
		Field{Name: "calendar", Means: "a calendar of closed days, which are local in `time_zone`", Help: "leave out the closed days of this calendar, by `NAME_OR_ID`; '' removes it"},
		Field{Name: "on_closed", Means: "whether a due time on a closed day is skipped, or moves to the next or the previous open day; default with a calendar: `skip`", Help: "`WHAT` to do on a closed day: skip, next or previous (default: skip)"},
		Field{Name: "anchor", Means: "the time from which `@every` counts"},
		Field{Name: "served_until", Means: "the end of a day that had had its run when the times changed; due times up to then are skipped as `repeated`"},
		Field{Name: "next_run", Means: "the next due time; absent while it is paused"},
		Field{Name: "words", Means: "the cron expression in English"},
		Field{Name: "note", Means: "possible surprises: how Belfry reads an unusual expression, and which due times of the next year do not exist or come twice; after a change, also the required parameters that `data` is missing"},
		Field{Name: "last_run", Means: "the newest run, apart from those of backfills"},
		Field{Name: "pause_reason", Means: "why it is paused"},
		Field{Name: "paused_until", Means: "when Belfry resumes it"},
		Field{Name: "backfill", Means: "the progress of its last backfill"},
		Field{Name: "decided_up_to", Means: "all due times up to this time have run or were skipped"},
		Field{Name: "seam", Means: "the last due time before a change of its times, and the first one after it; only in the response to that update"},
	)
	return Kind{
		Entity: eventlog.EntityTrigger, About: "cron schedules, which run a function at recurring times",
		Record: Trigger{}, Input: TriggerInput{},
		Create: `{"name":"x","cron_schedule":"@daily","function":"x"}`, CreateHelp: "run a function on a schedule",
		Columns: []Column{
			{"ID", []string{"id"}}, {"NAME", []string{"name"}}, {"SCHEDULE", []string{"cron_schedule"}}, {"ZONE", []string{"time_zone"}},
			{"ACTIVE", []string{"active"}}, {"RUNS", []string{"function", "automation"}}, {"NEXT", []string{"next_run"}}, {"LAST", []string{"last_run"}},
		},
		Fields: fields,
		Examples: []string{
			`belfry trigger create --name 'Weekly Report' --cron '0 12 * * 5' --function hello --data '{"report_type": "summary"}'`,
			"belfry trigger create --key customer/42/digest --again replace --cron '0 8 * * 1' --function hello",
			"belfry trigger get 'Weekly Report'",
			"belfry trigger get --key customer/42/digest",
			"belfry trigger list --active --function hello",
			"belfry trigger list --key 'customer/42/*'",
			"belfry trigger count --active",
			"belfry trigger update 'Weekly Report' --cron '0 9 * * 1'",
			"belfry trigger update 'Weekly Report' --active=false",
			"belfry trigger delete 'Weekly Report'",
			"belfry trigger pause 'Weekly Report' --reason holidays",
			"belfry trigger pause --all --reason maintenance",
			"belfry trigger resume 'Weekly Report'",
			"belfry trigger resume --all",
			"belfry trigger run 'Weekly Report' --wait",
			"belfry trigger backfill 'Weekly Report' --from 2026-01-01 --to 2026-03-31 --dry-run",
			"belfry trigger preview 'Weekly Report'",
			"belfry trigger preview '*/15 * * * *' --count 3",
			"belfry trigger preview '0 9 * * 1-5' --time-zone Europe/Berlin",
		},
	}
}
