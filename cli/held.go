package cli

import (
	"cmp"
	"context"
	"fmt"
	"strconv"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// groupName quotes a group. It comes from the data of a run, so it may be empty or hold control characters.
func groupName(group *string) string {
	if group == nil {
		return hiddenText
	}
	return strconv.Quote(*group)
}

// untilTime is " until" and the time; "" for none.
func untilTime(t eventlog.Time) string {
	if t == 0 {
		return ""
	}
	return " until " + formatTime(t)
}

// heldInShort is the reason for a table; "" for nil. The end of a pause or a snooze is worth its room, the next start under a rate is not.
func heldInShort(h *api.Held) string {
	switch {
	case h == nil:
		return ""
	case h.Reason == api.HeldPaused, h.Reason == api.HeldSnoozed:
		return string(h.Reason) + untilTime(h.Until)
	}
	return string(h.Reason)
}

// heldInWords says why a due run does not start.
func heldInWords(h *api.Held) string {
	limit := fmt.Sprintf("the limit %q", nameOrID(h.Limit))
	group := limit
	if h.Group != nil {
		group = "the group " + groupName(h.Group) + " of " + limit
	}
	switch h.Reason {
	case api.HeldConcurrency:
		return limit + " has reached its concurrency"
	case api.HeldGroupConcurrency:
		return group + " has reached its concurrency"
	case api.HeldRate:
		return limit + " has reached its rate"
	case api.HeldGroupRate:
		return group + " has reached its rate"
	case api.HeldSnoozed:
		if h.Limit.ID == "" {
			return "a snooze holds it" + untilTime(h.Until) // its own, or that of another run of its function
		}
		return "a snooze holds " + group + untilTime(h.Until)
	case api.HeldPaused:
		if h.Limit.ID == "" {
			return "its rule is paused"
		}
		return "a pause holds " + group + untilTime(h.Until)
	case api.HeldOneAtATime:
		return "it is queued behind " + cmp.Or(h.Behind, "an earlier item") + ", since its key runs one at a time"
	case api.HeldOldExecutor:
		return "the executors of its pool are too old for its steps, files or packages: upgrade one"
	case api.HeldRestored:
		return "Belfry is on hold after a restore: see belfry cluster resume --help"
	case api.HeldSlots:
		return "the executors are busy, or its function uses all its slots: see belfry cluster status"
	case api.HeldPreparing:
		if h.Error != "" {
			return "the executors cannot install its packages, and try again: " + printable(h.Error)
		}
		return "the executors install its packages"
	case api.HeldNoExecutor:
		return cmp.Or(printable(h.Error), "no executor can run it: see belfry cluster status")
	}
	return string(h.Reason) // of a later release
}

// seeHeld says why the run does not start, once until the reason changes, or gets an error.
func (n *waitNotes) seeHeld(h *api.Held) {
	if h != nil && (h.Reason != n.held || h.Error != "" && !n.failed) {
		n.held, n.failed = h.Reason, h.Error != ""
		n.term.note("the run does not start yet: %s", heldInWords(h))
	}
}

// askHeld is seeHeld for a command that follows the output of a run, which lacks the reason. Errors only cost the note.
func (n *waitNotes) askHeld(ctx context.Context, conn *connection, run string) {
	raw, err := conn.ask(ctx, "run", "get", api.Get{ID: run})
	if api.Is(err, api.NotFound) { // an item has no run before its first attempt
		raw, _ = conn.ask(ctx, "item", "get", api.Get{ID: eventlog.PrefixItem + eventlog.Suffix(run)})
	}
	if o, err := decode[outcome](raw); err == nil {
		n.seeHeld(o.Held)
	}
}

// snoozeInShort is the event of a snooze in a line of the audit.
func snoozeInShort(d eventlog.Snoozed) string {
	text := "until " + formatTime(d.Until)
	switch {
	case d.Group != nil:
		text += ", with its group " + groupName(d.Group)
	case d.Holds != "":
		text += ", with the runs of " + d.Holds
	}
	if d.Reason != "" {
		text += ": " + printable(d.Reason)
	}
	return text
}
