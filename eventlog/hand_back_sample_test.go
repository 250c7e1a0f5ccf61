package eventlog_test

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// handBackSamples are the hand-back of an unstarted attempt, and the events that may follow one.
func handBackSamples(head eventlog.RunAttempt) (payloads []payloadOf) {
	head.UnstartedClaims = 1
	refund := eventlog.Limited{Limit: "lim_1", Group: "shop", NextStart: 1_800_000_000_000_000, GroupNextStart: 1_800_000_000_500_000}

	for _, entity := range []eventlog.Entity{eventlog.EntityItem, eventlog.EntityRun} {
		for _, data := range []eventlog.Payload{
			&eventlog.Interrupted{RunAttempt: head, Reason: eventlog.InterruptionHandedBack, Unstarted: true, Recalled: true, Limited: refund},
			&eventlog.Claimed{RunAttempt: head},
			&eventlog.StepEnded{RunAttempt: head},
			&eventlog.Completed{RunAttempt: head, Result: jsontext.Value(`1`)},
			&eventlog.Failed{RunAttempt: head},
			&eventlog.Canceled{RunAttempt: head},
			&eventlog.RetryScheduled{RunAttempt: head},
			&eventlog.Suspended{RunAttempt: head},
			&eventlog.Snoozed{RunAttempt: head},
		} {
			payloads = append(payloads, payloadOf{entity, data})
		}
	}
	return payloads
}
