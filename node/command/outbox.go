package command

import (
	"cmp"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// outboxItem creates the item of a row in an application's outbox. The executor that sends it has no user, so the creator of the
// task's function asks, with their role.
type outboxItem struct {
	By
	id         string
	replacedBy string
	unreplaced Command // the same row without replacedBy, if it has one
	writtenBy  string  // see writerOf
	create     Create
	invalid    error // of the row
}

// NewOutboxItem reads a row. The command succeeds without an event if the id is known, whatever has happened to its item or its
// function since. A replaced row becomes a canceled item, so that its caller learns the outcome.
func NewOutboxItem(by By, row wire.OutboxRow) Command {
	body := ReadBody([]byte(row.Item))
	writtenBy := writerOf(body)

	create, err := NewCreateOf(by, eventlog.EntityItem, body, row.ID)
	create.StoresMerge = true

	var unreplaced Command
	if row.ReplacedBy != "" {
		create.Item().Key = "" // the later row has it
		unreplaced = NewOutboxItem(by, wire.OutboxRow{ID: row.ID, Item: row.Item})
	}

	invalid := cmp.Or(
		checkID(eventlog.PrefixItem, row.ID),
		checkID(eventlog.PrefixItem, cmp.Or(row.ReplacedBy, row.ID)),
		err,
		must(create.ID == row.ID, api.Invalid, "id", "the item has another id than its row: leave it out"),
	)
	return outboxItem{By: by, id: row.ID, replacedBy: row.ReplacedBy, unreplaced: unreplaced, writtenBy: writtenBy, create: create, invalid: invalid}
}

// writerOf returns the run that a row names as its writer, or "". It is within trace, since earlier leaders refuse a row with
// an unknown field anywhere else.
func writerOf(item Body) string {
	var trace struct {
		Run string `json:"run"`
	}

	_ = json.Unmarshal(item.fields["trace"], &trace) // an invalid one refuses nothing
	return trace.Run
}

// Target implements Command.
func (c outboxItem) Target() (eventlog.Entity, string) { return eventlog.EntityItem, c.id }

func (c outboxItem) decide(state *projection.State) ([]eventlog.Event, error) {
	if state.Cluster().Held() { // a restore drill must not take the rows of production
		return nil, api.Errorf(api.Unavailable, "", "Belfry is in recovery mode, so the rows wait for belfry cluster resume")
	}
	if c.invalid != nil {
		return nil, c.invalid
	}
	if state.Job(c.id) != nil || state.MergedInto(c.id) != nil {
		return nil, nil
	}

	user, err := c.user(state)
	if err != nil {
		return nil, err
	}
	c.create.User = user

	clash, isRefused := c.collision(state)
	if isRefused {
		return c.unreplaced.decide(state)
	}

	if c.writtenBy != "" && state.Run(c.writtenBy) == nil { // it is pruned, or of another Belfry
		c.writtenBy = ""
	}

	events, err := Decide(state, c.create)
	for _, e := range events {
		if created, ok := e.Data.(*eventlog.ItemCreated); ok {
			created.DataFrom = dataFromCode(state, created.Function.ID) // so that write access to the table cannot send a pickle
			created.WrittenBy = c.writtenBy
		}
	}

	if err == nil && c.replacedBy != "" {
		const revision = 2 // after the creation
		canceled := &eventlog.Canceled{Reason: clash.cancelReason(c.replacedBy), Warning: clash.replacedWarning()}
		events = append(events, c.create.event(eventlog.EntityItem, c.id, revision, canceled))
	}
	return events, err
}

// collision judges the replacement of the row as that of an item, since the relay compares only keys. The task must exist.
func (c outboxItem) collision(state *projection.State) (clash *collision, isRefused bool) {
	if c.replacedBy == "" {
		return nil, false
	}

	later := state.Job(c.replacedBy)
	if later == nil {
		return nil, false
	}

	again := eventlog.AgainReplace
	if later.Follows {
		again = eventlog.AgainFollow
	}

	task := sentFunction(state, c.create.Item().Function)
	clash = collisionOf(state, &projection.Job{ID: c.id, Target: task.ID}, later.Target)
	return clash, clash.isRefused(again)
}

func (c outboxItem) user(state *projection.State) (string, error) {
	item := c.create.Item()
	name := item.Function.ID + item.Function.Name
	f := sentFunction(state, item.Function)

	switch {
	case f == nil && name != "":
		return "", api.Errorf(api.NotFound, "function", "there is no function %s: run belfry apply in the application's project", show(name))
	case f == nil || !f.IsTask():
		return "", api.Errorf(api.Forbidden, "function", "an outbox takes only the tasks of applications: enqueue a task that starts this work")
	case item.RunningUser != "":
		return "", api.Errorf(api.Forbidden, "running_user", "a job from an outbox runs as the creator of its function: leave running_user out")
	}

	creator := creatorOfTask(state, f)
	if creator == "" {
		return "", api.Errorf(api.NotFound, "function", "the application of %s was never applied, so the job has no user: run belfry apply in its project", show(name))
	}

	user := state.UserOrSuccessor(creator)
	if user == "" {
		return "", api.Errorf(api.UnknownUser, "", "%s has created the function %s, and was deleted without a successor: create that user again", creator, show(f.Name))
	}
	return user, nil
}

// OutboxUser returns the user who creates the items of a task's rows, or "".
func OutboxUser(state *projection.State, f *projection.Function) string {
	return state.UserOrSuccessor(creatorOfTask(state, f))
}
