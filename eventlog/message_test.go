package eventlog_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

func TestOnlyAPatternThatBeginsWithBelfryMatchesItsEvents(t *testing.T) {
	subject := eventlog.FeedSubject(eventlog.EntityRun, "run_1", "failed")
	for pattern, want := range map[string]bool{">": false, "*.feed.>": false, "belfry.>": true, "belfry.feed.*.*.failed": true} {
		if got := eventlog.MatchSubject(pattern, subject); got != want {
			t.Errorf("%s: got %v, want %v", pattern, got, want)
		}
	}
}

func TestOnlyAPatternThatNamesTheKindMatchesRulesAndLaterKinds(t *testing.T) {
	for _, kind := range []string{"rule", "calendar"} {
		for pattern, want := range map[string]bool{
			"belfry.>": false, "belfry.feed.>": false, "belfry.feed.*.*.failed": false, "belfry.feed." + kind + ".>": true, "belfry.feed." + kind + ".*.failed": true,
		} {
			if got := eventlog.MatchSubject(pattern, "belfry.feed."+kind+".x_1.failed"); got != want {
				t.Errorf("%s and a %s: got %v, want %v", pattern, kind, got, want)
			}
		}
	}
}

func resendSamples() []payloadOf {
	created := func(rule string) []eventlog.Effect { return []eventlog.Effect{{Rule: rule, Did: eventlog.DidCreate}} }
	return []payloadOf{
		{eventlog.EntityMessage, &eventlog.MessageSent{Subject: "order", ID: "7", Effects: created("rul_01"), Dropped: []string{"rul_02"}}},
		{eventlog.EntityMessage, &eventlog.MessageSent{Subject: "order", Effects: created("rul_02"), Original: "msg_01"}},
	}
}
