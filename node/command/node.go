package command

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Elected is the event with which a node begins to decide. The user admin comes with the first one.
func Elected(by By, node string, state *projection.State, elected eventlog.NodeElected) []eventlog.Event {
	events := []eventlog.Event{by.nodeEvent(node, state, &elected)}
	admin := by.event(eventlog.EntityUser, api.Admin, 1, &eventlog.UserCreated{
		Name:   api.Admin,
		Fields: eventlog.UserFields{projection.FieldSuperuser: jsontext.Value("true")},
	})
	if state.SeqOf(&admin) == 0 {
		events = append(events, admin)
	}
	return events
}

// Mark is the event that a strong read waits for.
func Mark(by By, state *projection.State) eventlog.Event {
	leader := state.Cluster().Leader
	return by.nodeEvent(leader.Node, state, &eventlog.NodeMarked{Process: leader.Process})
}

func (by By) nodeEvent(node string, state *projection.State, p eventlog.Payload) eventlog.Event {
	return by.event(eventlog.EntityNode, node, state.Cluster().Nodes[node].Revision+1, p)
}
