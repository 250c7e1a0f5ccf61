package record

import (
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// pauseNote says what the pause of a rule does with messages, and warns of settings that work against keeping them.
func pauseNote(r *projection.Rule) string {
	if r.Active {
		return ""
	}
	if r.Signal != "" && r.KeepMessages {
		return "messages are kept as failed ones, and send no signal: after the resume, deliver them with belfry rule replay"
	}
	if !r.KeepMessages {
		return "messages will be dropped until the rule is resumed: to queue them, pause it with keep_messages (--keep-messages)"
	}

	lines := []string{"messages are kept: their items start when the rule is resumed"}
	if merged := mergeNote(r); merged != "" {
		lines = append(lines, merged)
	}
	if r.StartWithin > 0 {
		lines = append(lines, fmt.Sprintf("start_within still cancels an item that is %v late: remove it for a longer pause", r.StartWithin))
	}
	if queuesByKey(r) {
		lines = append(lines, fmt.Sprintf("the rule fails on a message once %d items with its key wait, and webhooks may then respond with 503: resume it before then", api.RuleCancelsMax))
	}
	if r.Again == eventlog.AgainAdd && r.AtMostEvery > 0 {
		lines = append(lines, "at_most_every does not space items that are overdue at the resume: use a limit with a rate for that")
	}
	return strings.Join(lines, "\n")
}

// mergeNote warns if the messages of a pause share an item, although each might have run without the pause.
func mergeNote(r *projection.Rule) string {
	const remedy = `: to run every message, set again to "add" (--again add)`

	holder := "each key"
	if r.Key == "" {
		holder = "the rule"
	}

	switch {
	case r.Again == eventlog.AgainKeep:
		return holder + " keeps only its first message, and counts the later ones" + remedy
	case r.Again == eventlog.AgainReplace && (r.Key != "" || r.AtMostEvery > 0):
		return holder + " keeps only its last message, which replaces the earlier ones" + remedy
	}
	return ""
}

// queuesByKey says that several items of a rule can wait under one key.
func queuesByKey(r *projection.Rule) bool {
	if r.Key != "" || r.AtMostEvery > 0 {
		return r.Again == eventlog.AgainAdd
	}
	return r.OneAtATime && r.Again != eventlog.AgainKeep
}
