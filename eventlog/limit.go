package eventlog

import (
	"fmt"
	"strconv"
	"strings"
)

// LimitSpec holds the fields of a limit, which callers set. Each bound is optional.
type LimitSpec struct {
	Description string `json:"description"`
	Functions   []Ref  `json:"functions"`
	Concurrency *int   `json:"concurrency,omitzero"`
	Rate        Rate   `json:"rate,omitzero"`
	Burst       int    `json:"burst,omitzero"` // starts beyond Rate that may come at once after a quiet time
	// GroupBy is a path into a run's data or its user, such as data.shop. The other fields bound each group.
	GroupBy          string `json:"group_by,omitzero"`
	GroupConcurrency *int   `json:"group_concurrency,omitzero"`
	GroupRate        Rate   `json:"group_rate,omitzero"`
	GroupBurst       int    `json:"group_burst,omitzero"`

	Applied *Applied `json:"applied,omitzero" cbor:"applied,omitempty"` // nil unless a project owns it
}

// Rate is a number of starts in a period, such as 100/1m. "" bounds nothing.
type Rate string

// Parse also reads a period that is a unit alone, as in 10/s and 100/minute.
func (r Rate) Parse() (starts int, period Duration, err error) {
	number, per, _ := strings.Cut(string(r), "/")
	starts, err = strconv.Atoi(strings.TrimSpace(number))
	if per = strings.TrimSpace(per); per != "" && per[0] > '9' {
		per = "1" + per
	}
	if err == nil {
		period, err = ParseDuration(per)
	}
	if err != nil {
		return 0, 0, fmt.Errorf("%q is not a rate such as 10/1s or 100/1m", string(r))
	}
	return starts, period, nil
}

// LimitCreated holds the whole limit.
type LimitCreated = Created[LimitSpec]

// LimitPaused keeps the runs of a limit, or of one of its groups, from starting. It replaces an earlier pause of the same runs.
type LimitPaused struct {
	Group  *string `json:"group,omitzero"` // nil: the whole limit. "" is the group of runs without the value
	Until  Time    `json:"until,omitzero"` // the pause ends then, without an event
	Reason string  `json:"reason,omitzero"`
}

// LimitResumed ends the pause and the snooze of a limit, or of one of its groups.
type LimitResumed struct {
	Group  *string `json:"group,omitzero"`
	Reason string  `json:"reason,omitzero"`
}

// Limited is the part of a claim that a limit has allowed.
type Limited struct {
	Limit string `json:"limit,omitzero"`
	Group string `json:"group,omitzero"`
	// NextStart and GroupNextStart are set under a rate. They are the times of the next start at even spacing, in
	// microseconds since the Unix epoch. A later leader goes on from them.
	NextStart      int64 `json:"next_start_us,omitzero"`
	GroupNextStart int64 `json:"group_next_start_us,omitzero"`
}

// Snoozed ends an attempt whose code has asked to come back later. It is no failure.
type Snoozed struct {
	RunAttempt
	Ended
	Until  Time   `json:"until"`
	Reason string `json:"reason,omitzero"` // the message of the code
	// Holds is the id of the limit or the function whose other runs wait, too. With Group, only that group waits.
	Holds string  `json:"holds,omitzero"`
	Group *string `json:"group,omitzero"`
	// HoldsRevision is the revision of Holds. Early releases stored 0. Such a snooze ends with any update of its function,
	// and outlasts the grouping of its limit.
	HoldsRevision uint64 `json:"holds_revision,omitzero"`
	// DoubtfulError is the type of the exception behind the snooze, if the work may be done after it, such as ReadTimeout.
	DoubtfulError string `json:"doubtful_error,omitzero"`
	// TaskHash is the hash of the task that blocks its function. The snooze ends once no executor has that code.
	TaskHash string `json:"task_hash,omitzero"`
}

// FieldResumed makes an Updated end the snooze of a function. It comes alone or with a new version. Its value is an object with a reason.
const FieldResumed = "resumed"

// ReasonExpired is the reason of the cancel of a run that has not begun within its start_within.
const ReasonExpired = "expired"

func (*LimitPaused) verb() string  { return "paused" }
func (*LimitResumed) verb() string { return "resumed" }
func (*Snoozed) verb() string      { return "snoozed" }
