package command

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// StartHandOver locks a user out, so that their work stops growing while it is handed over. For a deleted user it stores nothing.
type StartHandOver struct {
	By
	Request api.UserDelete
}

// Target implements Command.
func (c StartHandOver) Target() (eventlog.Entity, string) { return eventlog.EntityUser, c.Request.ID }

func (c StartHandOver) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityUser, "delete")
}

func (c StartHandOver) decide(state *projection.State) ([]eventlog.Event, error) {
	in := c.Request
	u := state.UserByRef(in.ID, true)
	if u == nil && state.Deletion(eventlog.EntityUser, in.ID).Seq == 0 {
		return nil, notFound(eventlog.EntityUser, in.ID)
	}
	if in.ID == c.User {
		return nil, api.Errorf(api.Forbidden, "id", "a hand-over first logs its user out, so you could not finish your own: ask another superuser")
	}

	if err := checkSuccessor(state, in.ID, in.HandOverTo, state.HookOf(in.ID)); err != nil {
		return nil, err
	}
	if u == nil || u.Successor == in.HandOverTo {
		return nil, nil
	}

	if _, err := findDefinition(state, eventlog.EntityUser, in.ID, in.IfRevision); err != nil {
		return nil, err
	}
	return c.ofUser(u.ID, u.Revision, &eventlog.HandOverStarted{To: in.HandOverTo}), nil
}

// checkSuccessor refuses a user who cannot take the work. hook is one that they would get, or nil. Other work needs no role.
func checkSuccessor(state *projection.State, from, to string, hook *projection.Hook) error {
	const field = "hand_over_to"

	switch u := state.UserByRef(to, true); {
	case to == from:
		return api.Errorf(api.Invalid, field, "%s cannot be their own successor: name another user", from)
	case u == nil:
		return api.InField(notFound(eventlog.EntityUser, to), field)
	case u.Successor != "":
		return api.Errorf(api.Conflict, field, "%s is being deleted too: name another user", to)
	case hook != nil && !access.May(u, "message.send"):
		return api.Errorf(api.Invalid, field, "the webhook %s would refuse all deliveries, because %s has the role %s: give %[2]s a role that sends messages, or name another user",
			show(hook.Name), to, access.RoleOf(u))
	}
	return nil
}

// HandOver gives one piece of a user's work to their successor. It stores nothing if the piece is no longer theirs.
type HandOver struct {
	By
	From, To string
	Entity   eventlog.Entity // EntityRun also stands for an item
	ID       string
	Approval bool   // as in eventlog.HandedOver
	Run      string // as in Update, for a trigger
}

// Target implements Command.
func (c HandOver) Target() (eventlog.Entity, string) { return c.Entity, c.ID }

func (c HandOver) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityUser, "delete")
}

func (c HandOver) decide(state *projection.State) ([]eventlog.Event, error) {
	if u := state.UserByRef(c.From, true); u != nil && u.Successor != c.To {
		return nil, api.Errorf(api.Conflict, "hand_over_to", "another request has changed the hand-over of %s: see the user's history, then decide", c.From)
	}
	if err := checkSuccessor(state, c.From, c.To, state.Hook(c.ID)); err != nil {
		return nil, err
	}

	switch c.Entity {
	case eventlog.EntityHook:
		return c.hook(state.Hook(c.ID))
	case eventlog.EntityRun:
		return c.job(state), nil
	default:
		return c.ruleOrTrigger(state)
	}
}

// hook keeps the URL, so that the vendor's deliveries continue.
func (c HandOver) hook(h *projection.Hook) ([]eventlog.Event, error) {
	if h == nil || string(h.Spec.Sender) != c.From {
		return nil, nil
	}

	changed, err := eventlog.Changes(&h.Spec.HookURL, &eventlog.HookURL{TokenHash: h.Spec.TokenHash, Sender: eventlog.UserID(c.To)})
	if err != nil {
		return nil, err
	}
	return []eventlog.Event{c.event(eventlog.EntityHook, h.ID, h.Revision+1, changed)}, nil
}

func (c HandOver) ruleOrTrigger(state *projection.State) ([]eventlog.Event, error) {
	r, exists := state.Find(c.Entity, c.ID).(interface{ Runner() string })
	if !exists || r.Runner() != c.From {
		return nil, nil
	}

	fields := ReadBody(api.JSON(map[string]string{"running_user": c.To}))
	return Update{By: c.By, Entity: c.Entity, ID: c.ID, Fields: fields, Run: c.Run}.decide(state)
}

func (c HandOver) job(state *projection.State) []eventlog.Event {
	job := state.Job(c.ID)
	if job == nil || job.Status.Final() {
		return nil
	}

	applies := job.Runner == c.From
	if c.Approval {
		applies = access.IsApprover(c.From, job) && !slices.ContainsFunc(job.Waiting().By, state.IsActiveUser) && MayStandIn(state, job, c.To)
	}
	if !applies {
		return nil
	}

	handed := &eventlog.HandedOver{From: c.From, To: c.To, Approval: c.Approval}
	hasBegun := job.FirstClaimed != 0
	if hasBegun && !c.Approval {
		handed.CurrentUser = state.DepartedUser(job)
	}
	if continuesWork(job) && !c.Approval {
		handed.InheritedUser = state.DepartedUser(job)
	}
	return []eventlog.Event{c.jobEvent(job, handed)}
}

// checkNotLeaving refuses new work or a new login for a user whose hand-over has begun.
func checkNotLeaving(field string, u *projection.User) error {
	return must(u.Successor == "", api.Forbidden, field, "%s is being deleted: their work goes to %s", u.ID, u.Successor)
}
