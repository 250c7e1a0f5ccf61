package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// Command asks for a change. Decide turns it into events.
type Command interface {
	// Target is the changed entity and its id.
	Target() (eventlog.Entity, string)
	RequestID() string
	decide(state *projection.State) ([]eventlog.Event, error)
}

// By names the author of a command, its time and its request. Zones are the time zones that its decision
// knows; nil knows UTC alone.
type By struct {
	User       string
	Now        eventlog.Time
	Cause      string // the request's id
	CauseIndex int    // of eventlog.Event
	Digest     string // of the request; "" if it has no id
	Zones      Zones
	Trace      *eventlog.Trace // of the request; nil without one
	FromRun    *RunningAttempt // whose code has sent the request through its executor; only for the Create of an item
	Scope      access.Scope    // of the caller's token and of the request
	SameData   SameData        // nil compares only the stored forms
	Decrypt    Decrypt         // needed with a limited Scope
}

// RequestID implements Command.
func (by By) RequestID() string { return by.Cause }

// BySystem is Belfry itself as the author.
func BySystem(now eventlog.Time) By {
	return By{User: eventlog.System, Now: now, CauseIndex: -1}
}

// Refused keeps the place of a record among the commands of a bulk change. It stores nothing.
type Refused struct {
	By
	Err error
}

// Target implements Command.
func (Refused) Target() (eventlog.Entity, string) { return eventlog.EntityRun, "" }

func (c Refused) decide(*projection.State) ([]eventlog.Event, error) { return nil, c.Err }

// asked is a command of a caller. Other commands come from Belfry itself.
type asked interface {
	// asks says what the caller wants, for access.Check.
	asks(state *projection.State) access.Request
}

// Decide returns the events that follow from a command.
func Decide(state *projection.State, c Command) ([]eventlog.Event, error) {
	if c, ok := c.(asked); ok {
		if _, err := access.Check(state, c.asks(state)); err != nil {
			return nil, err
		}
	}

	return decideInScope(state, c)
}

// event makes an event without id, source and prev, which its commit adds.
func (by By) event(entity eventlog.Entity, id string, revision uint64, data eventlog.Payload) eventlog.Event {
	return eventlog.Event{
		Subject: id, Time: by.Now, Entity: entity, Revision: revision, Partition: eventlog.PartitionOf(entity, id),
		Actor: by.User, Cause: by.Cause, CauseIndex: by.CauseIndex, CauseDigest: by.Digest, Data: data,
	}
}

// caller is the user who asks. Decide has made sure that there is one.
func (by By) caller(state *projection.State) *projection.User { return state.UserByRef(by.User, true) }

// wants is a request for a verb. runners are the users as whom something runs that it concerns.
func (by By) wants(entity eventlog.Entity, verb string, runners ...string) access.Request {
	return access.Request{User: by.User, Entity: entity, Verb: verb, For: runners, ByCode: by.FromRun != nil}
}

// checkRevision rejects an update that is based on an old revision.
func checkRevision(ifRevision *uint64, setAt, current uint64) error {
	if ifRevision == nil {
		return nil
	}
	if *ifRevision < setAt {
		return api.Errorf(api.Conflict, "if_revision", "it was changed in revision %d, after revision %d: read it again, then decide", setAt, *ifRevision)
	}
	if *ifRevision > current {
		return api.Errorf(api.Conflict, "if_revision", "there is no revision %d yet, the newest is %d: read it again, then decide", *ifRevision, current)
	}
	return nil
}

// OrEnded completes the message that an item or a run is unknown. first is where history begins.
func OrEnded(first projection.Mark) string {
	if first.Seq == 0 {
		return ""
	}
	return ", or it has ended before history begins at " + first.Time.String()
}

// noJob is notFound for an item or a run, which a cut may have removed.
func noJob(state *projection.State, entity eventlog.Entity, id string) error {
	if id == "" {
		return notFound(entity, id)
	}
	return api.Errorf(api.NotFound, "", "there is no %s with the id %s%s: see %s.list", entity, show(id), OrEnded(state.History().First), entity)
}

// notFound is the error for an id without a record.
func notFound(entity eventlog.Entity, id string) error {
	if id == "" {
		return api.Errorf(api.Invalid, "id", "id is missing: see %s.list", entity)
	}
	return api.Errorf(api.NotFound, "", "there is no %s with the id %s: see %s.list", entity.Noun(), show(id), entity)
}
