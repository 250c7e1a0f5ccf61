package rulekey

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// Warning returns a sentence if a rule's cancel_on no longer looks for the keys that its open items have, or else "".
// It compares the templates, so two templates that give the same keys also cause it.
func Warning(old, next *eventlog.RuleSpec, open int) string {
	if open == 0 || old.Key == "" || old.Key == next.Key {
		return ""
	}

	former := []string{old.Key}
	for _, c := range old.CancelOn {
		former = append(former, cmp.Or(c.Key, old.Key))
	}

	var all, covered []string // subjects
	for _, c := range next.CancelOn {
		all = append(all, c.Subject...)
		if slices.Contains(former, cmp.Or(c.Key, next.Key)) {
			covered = append(covered, c.Subject...)
		}
	}

	if !slices.ContainsFunc(all, func(subject string) bool { return !slices.Contains(covered, subject) }) {
		return ""
	}
	return fmt.Sprintf("cancel_on no longer finds the items with the former key (%d unfinished), so they would run: "+
		"until they have ended, repeat each entry of cancel_on with the former key", open)
}
