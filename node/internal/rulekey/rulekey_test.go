package rulekey_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/internal/rulekey"
)

func ruleWith(key string, cancelKeys ...string) *eventlog.RuleSpec {
	r := &eventlog.RuleSpec{Key: key}
	for _, key := range cancelKeys {
		r.CancelOn = append(r.CancelOn, eventlog.CancelOn{Subject: eventlog.Subjects{"paid"}, Key: key})
	}
	return r
}

func TestAWarningNamesAKeyThatCancelOnLoses(t *testing.T) {
	for name, c := range map[string]struct {
		old, next *eventlog.RuleSpec
		open      int
		warns     bool
	}{
		"a new key":                   {ruleWith("a", ""), ruleWith("b", ""), 1, true},
		"new keys in both places":     {ruleWith("a", "x"), ruleWith("b", "y"), 1, true},
		"no items":                    {ruleWith("a", ""), ruleWith("b", ""), 0, false},
		"no cancel_on":                {ruleWith("a"), ruleWith("b"), 1, false},
		"cancel_on keeps its own key": {ruleWith("a", "x"), ruleWith("b", "x"), 1, false},
		"an entry has the former key": {ruleWith("a", ""), ruleWith("b", "", "a"), 1, false},
	} {
		if got := rulekey.Warning(c.old, c.next, c.open); (got != "") != c.warns {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
