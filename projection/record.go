package projection

import (
	"encoding/json/jsontext"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// Record is a *Trigger, or a definition: a *Function, a *User, a *Rule or a *Definition.
type Record interface {
	Header() *eventlog.Meta
	// apply changes the record's own fields by an event other than a deletion.
	apply(e *eventlog.Event)
	clone() Record
}

// Function is a named container of Python code, with its newest version.
type Function struct {
	eventlog.Meta
	eventlog.FunctionSpec
	Resolutions
	// VersionDate and VersionBy say when and by whom its code was last changed.
	VersionDate eventlog.Time `json:"version_date"`
	VersionBy   string        `json:"version_by"`
	// UsesSteps says that its code seems to use steps.
	UsesSteps bool `json:"uses_steps" cbor:"uses_steps,omitempty"`
	// TaskUsedSteps says that a run of this task has stored a step, or has waited. A task has no code to search.
	TaskUsedSteps bool `json:"task_used_steps,omitzero" cbor:"task_used_steps,omitempty"`
	// HadFiles says that this version or an earlier one has files or a lock. Without it, a turn need not read the versions of
	// waiting runs: rows that it reads lead to a checkpoint, and that to the next turn.
	HadFiles bool `json:"had_files" cbor:"had_files,omitempty"`
	// HadOtherEnv says that an earlier version may have entries in env that this one lacks. It saves the same reads.
	HadOtherEnv bool `json:"had_other_env,omitzero" cbor:"had_other_env,omitempty"`
	// Paused is nil unless a user has paused the function. Its value never changes.
	Paused *FunctionPause `json:"paused,omitzero" cbor:"paused,omitempty"`
}

// Definition is a record with a unique name that has only the fields of S, and no logic of its own.
type Definition[S any] struct {
	eventlog.Meta
	Spec S `json:",embed"`
	Resolutions
}

// Automation is a named sequence of steps.
type Automation = Definition[eventlog.AutomationSpec]

// Hook is a URL at which webhooks become messages.
type Hook = Definition[eventlog.Hook]

// Calendar names the days on which triggers do not run.
type Calendar = Definition[eventlog.CalendarSpec]

// User calls Belfry, and functions run as a user.
type User struct {
	eventlog.Meta
	Fields eventlog.UserFields `json:"fields"`
	Role   eventlog.Role       `json:"role" cbor:"role,omitempty"`     // "" stands for editor
	Tokens []Token             `json:"tokens" cbor:"tokens,omitempty"` // oldest first; some may have expired
	Made   TokenCount          `json:"made" cbor:"made"`
	// Identities are the accounts of OpenID Connect that a superuser has linked to the user, oldest first.
	Identities []string `json:"identities,omitempty" cbor:"identities,omitempty"`
	// Successor is set from the start of a hand-over until the user's deletion.
	Successor string `json:"successor,omitempty" cbor:"successor,omitempty"`
}

// FieldSuperuser is the user field that Belfry itself reads.
const FieldSuperuser = "is_superuser"

// Superuser says whether the user may change users and act for others.
func (u *User) Superuser() bool { return string(u.Fields[FieldSuperuser]) == "true" }

// Clone returns a copy of a record.
func Clone(r Record) Record { return r.clone() }

func (f *Function) clone() Record      { c := *f; return &c }
func (d *Definition[S]) clone() Record { c := *d; return &c }
func (u *User) clone() Record          { c := *u; return &c }

func (f *Function) apply(e *eventlog.Event) {
	before := f.FunctionSpec
	switch d := e.Data.(type) {
	case *eventlog.FunctionCreated:
		f.Name, f.FunctionSpec = d.Name, d.WithDefaults()
	case *eventlog.Updated:
		_ = d.Apply(f) // a field that cannot be read stays as it was: a fold never refuses
		if len(f.Files) == 0 {
			f.Files = nil // an update removes them with an empty object
		}
		if len(f.Confidential) == 0 {
			f.Confidential = nil // as the store reads it
		}
	}
	if f.Version != before.Version {
		f.VersionDate, f.VersionBy = e.Time, e.Actor
	}
	if len(before.Env) > 0 && !slices.Equal(f.Env, before.Env) {
		f.HadOtherEnv = true
	}
	if !f.SameVersion(before) {
		f.HadFiles = f.HadFiles || len(f.Files) > 0 || f.Lock != ""
		f.UsesSteps = f.anyModule(usesSteps)
	}
}

// refersTo returns the part of the record that refers to another one; "" if none does.
func (d *Definition[S]) refersTo(id string) string {
	if spec, ok := any(&d.Spec).(interface{ RefersTo(id string) string }); ok {
		return spec.RefersTo(id)
	}
	return ""
}

func (d *Definition[S]) apply(e *eventlog.Event) {
	switch data := e.Data.(type) {
	case *eventlog.Created[S]:
		d.Name, d.Spec = data.Name, data.Spec
	case *eventlog.Updated:
		_, _ = data.Apply(&d.Meta), data.Apply(&d.Spec) // as for functions
	}
}

func (u *User) apply(e *eventlog.Event) {
	switch d := e.Data.(type) {
	case *eventlog.UserCreated:
		u.Name, u.Fields = d.Name, d.Fields
	case *eventlog.UserUpdated:
		if d.Name != nil {
			u.Name = *d.Name
		}
		fields := eventlog.UserFields{}
		maps.Copy(fields, u.Fields)
		maps.Copy(fields, d.Fields)
		maps.DeleteFunc(fields, func(name string, _ jsontext.Value) bool { return string(d.Fields[name]) == "null" })
		u.Fields = fields
	case *eventlog.RoleSet:
		u.Role = d.Role
	case *eventlog.TokenCreated:
		u.addToken(e, d)
	case *eventlog.TokenNarrowed:
		u.changeToken(d.Token, func(t *Token) { t.Only = &d.Only })
	case *eventlog.TokenScoped:
		u.changeToken(d.Token, func(t *Token) { t.SetScope(d) })
	case *eventlog.TokenDeleted:
		u.dropTokens(func(t Token) bool {
			if d.Sessions {
				return t.Kind == eventlog.TokenSession
			}
			return d.All || t.ID() == d.Token || t.From == d.Token
		})
	case *eventlog.HandOverStarted:
		u.Successor = d.To
		u.Tokens = nil
	case *eventlog.IdentityLinked:
		u.Identities = append(slices.Clone(u.Identities), d.Identity) // readers keep the user
	case *eventlog.IdentityUnlinked:
		u.Identities = slices.DeleteFunc(slices.Clone(u.Identities), func(id string) bool { return id == d.Identity })
		u.dropTokens(func(t Token) bool { return t.Identity == d.Identity })
	}
}

func newRecord(entity eventlog.Entity) Record {
	switch entity {
	case eventlog.EntityFunction:
		return new(Function)
	case eventlog.EntityUser:
		return new(User)
	case eventlog.EntityAutomation:
		return new(Automation)
	case eventlog.EntityRule:
		return new(Rule)
	case eventlog.EntityHook:
		return new(Hook)
	case eventlog.EntityLimit:
		return new(Limit)
	case eventlog.EntityCalendar:
		return new(Calendar)
	case eventlog.EntitySecret:
		return new(Secret)
	case eventlog.EntityVariable:
		return new(Variable)
	case eventlog.EntityTrigger:
		return new(Trigger)
	default:
		return nil
	}
}

// fold changes a record by an event other than a deletion. The outcome of an occurrence, what a rule reads,
// tokens, the pause of a function, and what somebody says of failures do not count as a modification.
func fold(r Record, e *eventlog.Event, seq uint64) {
	m := r.Header()
	if m.CreatedDate == 0 {
		m.ID, m.CreatedDate, m.CreatedBy = e.Subject, e.Time, e.Actor
	}
	m.Revision, m.Seq = e.Revision, seq
	if f, ok := r.(*Function); ok && changesPause(e) {
		f.Paused = f.pauseAfter(e)
		return
	}
	if runs, ok := r.(runnable); ok {
		if runs.resolutions().apply(e) {
			return
		}
	}
	switch e.Data.(type) {
	case *eventlog.TriggerFired, *eventlog.TriggerSkipped, *eventlog.RuleRead, *eventlog.TokenCreated, *eventlog.TokenDeleted,
		*eventlog.TokenNarrowed, *eventlog.TokenScoped, *eventlog.TriggerRescheduled, *eventlog.BackfillStarted, *eventlog.BackfillSkipped, *eventlog.BackfillEnded,
		*eventlog.TriggerSettled:
	default:
		m.ModifiedDate, m.ModifiedBy = e.Time, e.Actor
	}
	r.apply(e)

	// Belfry creates the function of a task at its first send. The user who applies it takes its place, also for an outbox.
	if f, ok := r.(*Function); ok && f.CreatedBy == eventlog.System && f.IsTask() && f.Applied != nil {
		f.CreatedBy = e.Actor
	}
}

// RecordFromLog folds the events of one record, oldest first, each with the sequence of
// its commit. It returns nil if the last one is its deletion. See also Base.
func RecordFromLog(events []eventlog.Event, seqs []uint64) Record {
	begin := 0 // of the last life
	for n := range events {
		if _, deleted := events[n].Data.(*eventlog.Deleted); deleted {
			begin = n + 1
		}
	}
	if begin == len(events) {
		return nil
	}
	r, _ := Base(events[begin:])
	if r != nil {
		begin++
	} else if r = newRecord(events[begin].Entity); r == nil {
		return nil
	}
	for n := begin; n < len(events); n++ {
		fold(r, &events[n], seqs[n])
	}
	return r
}
