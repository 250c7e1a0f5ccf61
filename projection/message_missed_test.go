package projection_test

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

func TestTheReplayOfAnEarlierReleaseReachesItsRule(t *testing.T) {
	const arrived = eventlog.Time(1000)
	replay := func(rule string, of eventlog.Time) *eventlog.MessageSent {
		return &eventlog.MessageSent{ID: eventlog.ReplayID(rule, "msg_1", of), Rule: rule, Effects: []eventlog.Effect{{Rule: rule, Did: eventlog.DidCreate}}}
	}

	s := newStored(t)
	failures := []eventlog.Effect{{Rule: "rul_a", Did: eventlog.DidFail}, {Rule: "rul_b", Did: eventlog.DidFail}}
	s.add(event(eventlog.EntityMessage, "msg_1", 1, arrived, &eventlog.MessageSent{ID: "1", Effects: failures}))
	s.add(event(eventlog.EntityMessage, "msg_2", 1, arrived, replay("rul_a", arrived)))
	s.add(event(eventlog.EntityMessage, "msg_3", 1, arrived, replay("rul_b", arrived-1))) // of a pruned message with that id
	s.restart()

	if got := s.MissedMessage("msg_1").Rules; !slices.Equal(got, []string{"rul_b"}) {
		t.Errorf("the rules %v miss the message, want rul_b", got)
	}
}
