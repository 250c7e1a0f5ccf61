package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// Delete removes a record. It is refused while something that is open or active refers to the
// record.
type Delete struct {
	By
	Entity     eventlog.Entity
	ID         string
	IfRevision *uint64
	// CancelItems allows the deletion of a rule to cancel its items that have not begun.
	CancelItems bool
}

// Target implements Command.
func (c Delete) Target() (eventlog.Entity, string) { return c.Entity, c.ID }

func (c Delete) asks(state *projection.State) access.Request {
	if c.Entity == eventlog.EntityTrigger {
		return c.wantsTrigger(state, "delete", c.ID)
	}
	return c.wants(c.Entity, "delete", ruleRunners(state, c.ID)...)
}

func (c Delete) decide(state *projection.State) ([]eventlog.Event, error) {
	if c.Entity == eventlog.EntityTrigger {
		return c.trigger(state)
	}
	if c.Entity == eventlog.EntityRule {
		return c.rule(state)
	}
	r, err := findDefinition(state, c.Entity, c.ID, c.IfRevision)
	if err != nil {
		return nil, err
	}
	m := r.Header()
	if u, ok := r.(*projection.User); ok {
		err = userInUse(state, u)
	} else if c.Entity != eventlog.EntityLimit { // nothing refers to a limit, and the search reads all records
		err = inUse(state, c.Entity.Noun()+" "+show(m.Name), m.ID)
	}
	if err != nil {
		return nil, err
	}
	return []eventlog.Event{c.event(c.Entity, m.ID, m.Revision+1, &eventlog.Deleted{Name: m.Name})}, nil
}
