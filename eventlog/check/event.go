package check

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"
	"time"
)

// Commit is one message of the stream.
type Commit struct {
	Seq     uint64
	Subject string // <prefix>.events.<node>, belfry by default
	Body    []byte
}

// node returns the node that has written the commit.
func (c *Commit) node() string {
	_, node, _ := strings.Cut(c.Subject, ".events.")
	return node
}

// Event has the fields of a CloudEvent that are judged.
type Event struct {
	ID          string    `json:"id"`
	Source      string    `json:"source"`
	Type        string    `json:"type"`
	Subject     string    `json:"subject"`
	Time        time.Time `json:"time"`
	Entity      string    `json:"entity"`
	Revision    uint64    `json:"revision"`
	Prev        uint64    `json:"prev"`
	Former      uint64    `json:"former"`
	Partition   int       `json:"partition"`
	Actor       string    `json:"actor"`
	Cause       string    `json:"cause"`
	CauseIndex  *int      `json:"causeindex"`
	CauseDigest string    `json:"causedigest"`
	Data        Facts     `json:"data"`

	Seq  uint64 `json:"-"`
	node string
	verb string
}

// Facts has the fields of all events' data that are judged. Fields that an update may leave
// out are pointers.
type Facts struct {
	Run               string    `json:"run"`
	Attempt           int       `json:"attempt"`
	UnstartedClaims   int       `json:"unstarted_claims"`
	Unstarted         bool      `json:"unstarted"`
	Declined          *declined `json:"declined"`
	Recalled          bool      `json:"recalled"`
	ScheduledFor      time.Time `json:"scheduled_for"`
	Executor          string    `json:"executor"`
	Incarnation       string    `json:"incarnation"`
	Started           time.Time `json:"started_date"`
	FunctionVersion   int       `json:"function_version"`
	RunDateTime       time.Time `json:"run_date_time"`
	RetryAt           time.Time `json:"retry_at"`
	Reason            string    `json:"reason"`
	ScheduledBy       string    `json:"scheduled_by"`
	ScheduledIn       string    `json:"scheduled_in"`
	Try               bool      `json:"try"`
	Draft             Given     `json:"draft"`
	CurrentUser       keptUser  `json:"current_user"`
	InheritedUser     keptUser  `json:"inherited_user"`
	OtherUser         bool      `json:"other_user"`
	Undone            bool      `json:"undone"`
	RetryOf           string    `json:"retry_of"`
	FirstRun          string    `json:"first_run"`
	Successor         string    `json:"successor"`
	PartOf            *PartOf   `json:"part_of"`
	FirstScheduledFor time.Time `json:"first_scheduled_for"`
	Priority          *int      `json:"priority"`

	Name          *string         `json:"name"`
	Function      *Reference      `json:"function"`
	Automation    *Reference      `json:"automation"`
	Data          json.RawMessage `json:"data"`
	Retry         json.RawMessage `json:"retry"`
	RunningUser   *string         `json:"running_user"`
	CronSchedule  *string         `json:"cron_schedule"`
	TimeZone      *string         `json:"time_zone"`
	Pool          *string         `json:"pool"`
	Active        bool            `json:"active"`
	KeepMessages  bool            `json:"keep_messages"`
	Overlap       *string         `json:"overlap"`
	CatchUp       *string         `json:"catch_up"`
	CatchUpWindow *string         `json:"catch_up_window"`
	Jitter        *string         `json:"jitter"`
	StartsAt      *time.Time      `json:"starts_at"`
	EndsAt        *time.Time      `json:"ends_at"`
	Anchor        *time.Time      `json:"anchor"`
	ServedUntil   *time.Time      `json:"served_until"`
	NextRun       *time.Time      `json:"next_run"`
	DecidedUpTo   *time.Time      `json:"decided_up_to"`
	Calendar      *Reference      `json:"calendar"`
	OnClosed      *string         `json:"on_closed"`
	Closed        *[]string       `json:"closed"` // of a calendar
	Dates         *[]string       `json:"dates"`
	Until         time.Time       `json:"until"` // of a pause or a snooze
	Since         time.Time       `json:"since"` // of a resume at that time

	Due       time.Time     `json:"due"`
	Manual    bool          `json:"manual"`
	Missed    *Span         `json:"missed"`
	MovedFrom time.Time     `json:"moved_from"`
	Backfill  *BackfillStep `json:"backfill"`
	Span                    // of skipped occurrences; of moved partitions, where From and To are nodes. Count is also that of an item

	Missing    *missingTimes `json:"missing"`     // of a backfill
	OnlyNeeded *onlyNeeded   `json:"only_needed"` // of a backfill
	Next       time.Time     `json:"next"`        // of a backfill, after a time that it skips

	Identity string `json:"identity"` // of a link, or of a session that began with one
	Approval bool   `json:"approval"` // of a hand-over, whose From and To are users

	KeyID      string `json:"key_id"` // of a secret
	Ciphertext string `json:"ciphertext"`

	Values []rekeyedValue `json:"values"` // of a rekey

	File attachedFile `json:"file"`

	Hash  string   `json:"hash"`  // of a new token
	Token string   `json:"token"` // the id of a narrowed token
	Only  []string `json:"only"`  // its operations

	Patterns []string `json:"patterns"` // the functions of a token
	Project  string   `json:"project"`  // of a token

	Task     json.RawMessage `json:"task"`
	Recorded bool            `json:"recorded"`
	Moved    bool            `json:"moved"`
	AbortOf  string          `json:"abort_of"`
	SharedBy int             `json:"shared_by"`

	OnFailure json.RawMessage `json:"on_failure"`
	Handles   *struct{}       `json:"handles"`

	LimitFacts
	HistoryFacts

	Key   *string  `json:"key"` // of a rule, a text with expressions
	Rule  string   `json:"rule"`
	LedBy []string `json:"led_by"`

	Subject     Subjects   `json:"subject"` // of a rule or a message
	When        *string    `json:"when"`
	After       *string    `json:"after"`
	Again       *string    `json:"again"`
	AtMostEvery *string    `json:"at_most_every"`
	CancelOn    []CancelOn `json:"cancel_on"`
	Triggers    []string   `json:"triggers"` // that a rule reads
	Before      time.Time  `json:"before"`   // set if it has more to read

	ID      string   `json:"id"`    // that the sender gave to a message
	Event   string   `json:"event"` // the id of the event that a message stands for
	Hook    string   `json:"hook"`  // at which a message arrived
	Effects []Effect `json:"effects"`

	Headers  *string  `json:"headers"` // that a hook names
	Delivery delivery `json:"delivery"`

	Dropped  []string `json:"dropped"`  // the paused rules that have missed a message
	Original string   `json:"original"` // of a resend or a replay

	Number    int             `json:"number"` // of a step
	Kind      string          `json:"kind"`
	Signal    string          `json:"signal"`
	FromRule  Reference       `json:"from_rule"`
	Choices   bool            `json:"choices"`
	Skipped   bool            `json:"skipped"`
	Result    json.RawMessage `json:"result"`
	Masks     []mask          `json:"masks"`
	Error     *struct{}       `json:"error"`
	PassedOn  *PassedOn       `json:"passed_on"`
	Waiting   *Wait           `json:"waiting"`
	Calls     *Calls          `json:"calls"`
	Continues string          `json:"continues"`
	CallerKey callerKey       `json:"caller_key"`
	Follows   bool            `json:"follows"`
	Answers   []keptAnswer    `json:"answers"`
	CalledBy  *CalledBy       `json:"called_by"`
	Steps     json.RawMessage `json:"steps"` // that a repeated run keeps; of an automation, its list

	Offset   int    `json:"offset"` // of staged calls
	List     []Call `json:"list"`
	CopyFrom string `json:"copy_from"`
	Pruned   bool   `json:"pruned"`

	Partitions []int           `json:"partitions"`
	Stream     string          `json:"stream"`
	Overdue    string          `json:"overdue"`
	HoldSince  time.Time       `json:"hold_since"`
	WaitsOver  int             `json:"overdue_waiting"`
	Process    string          `json:"process"`
	Version    json.RawMessage `json:"version"` // of a function a number, of a node a name
	Code       Given           `json:"code"`
	Files      Given           `json:"files"`
	Lock       Given           `json:"lock"`
	// Resolved is set if somebody is done with a failure of a function.
	Resolved json.RawMessage `json:"resolved"`
}

// Given says that an event has a field. It does not keep the value, which may be large.
type Given bool

// UnmarshalJSON takes any value.
func (g *Given) UnmarshalJSON([]byte) error {
	*g = true
	return nil
}

// Reference names another entity.
type Reference struct {
	ID string `json:"id"`
}

// CancelOn describes messages that cancel the items of a rule.
type CancelOn struct {
	Subject Subjects `json:"subject"`
	When    string   `json:"when"`
	Holds   *string  `json:"holds"`
}

// Span is a range of occurrences.
type Span struct {
	From  string `json:"from"`
	To    string `json:"to"`
	Count int    `json:"count"`
}

func (s Span) outcome(seq uint64) outcome {
	return outcome{from: parseTime(s.From), to: parseTime(s.To), count: s.Count, seq: seq}
}

// target returns the id of the function or automation; "" if the event does not set it.
func (d *Facts) target() string {
	target := ""
	if d.Function != nil {
		target = d.Function.ID
	}
	if d.Automation != nil {
		target += d.Automation.ID
	}
	return target
}

func (d *Facts) name() string {
	if d.Name == nil {
		return ""
	}
	return *d.Name
}

// parent returns the id of the run that has scheduled or called a new item or run, or that it repeats; "" if there is none.
func (d *Facts) parent() string {
	if d.CalledBy != nil {
		return d.CalledBy.Run
	}
	return cmp.Or(d.ScheduledBy, d.RetryOf, d.AbortOf)
}

// resolvedUntil is the sequence of the last commit whose failures are resolved; 0 if there are none.
func (d *Facts) resolvedUntil() uint64 {
	var of struct {
		UntilSeq uint64 `json:"until_seq"`
	}
	_ = json.Unmarshal(d.Resolved, &of) // without the field it is 0
	return of.UntilSeq
}

func (d *Facts) version() int {
	n, _ := strconv.Atoi(string(d.Version)) // it is 0 for the version of a release, which is a string
	return n
}

func (e *Event) place() place { return place{e.Seq, e.Subject, e.Partition} }

// hasRequest returns whether a caller caused the event.
func (e *Event) hasRequest() bool { return e.Actor != system && e.Cause != "" }

// system is the actor of events without a caller. Causes that nodes generate begin with
// generated.
const (
	system    = "belfry"
	generated = '~'
)

func parseTime(text string) time.Time {
	t, _ := time.Parse(time.RFC3339Nano, text) // an invalid time is zero
	return t
}

// durationOf parses a duration.
func durationOf(text *string) time.Duration {
	if text == nil {
		return 0
	}
	d, _ := time.ParseDuration(*text)
	return d
}

func timeText(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }
