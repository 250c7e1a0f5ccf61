package describe

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// GroupName quotes a group. It comes from the data of a run, so it may be empty or hold control characters.
func GroupName(group *string) string {
	if group == nil {
		return render.Hidden
	}
	return strconv.Quote(*group)
}

// HeldInShort is the reason for a table; "" for nil. The end of a pause or a snooze is worth its room, the next start under a rate is not.
func HeldInShort(h *api.Held) string {
	switch {
	case h == nil:
		return ""
	case h.Reason == api.HeldPaused, h.Reason == api.HeldSnoozed:
		return string(h.Reason) + render.Until(h.Until)
	}
	return string(h.Reason)
}

// Held says why a due run does not start.
func Held(h *api.Held) string {
	limit := fmt.Sprintf("the limit %q", render.NameOrID(h.Limit))
	group := limit
	if h.Group != nil {
		group = "the group " + GroupName(h.Group) + " of " + limit
	}
	switch h.Reason {
	case api.HeldConcurrency:
		return limit + " has reached its maximum concurrency"
	case api.HeldGroupConcurrency:
		return group + " has reached its maximum concurrency"
	case api.HeldRate:
		return limit + " has reached its maximum rate"
	case api.HeldGroupRate:
		return group + " has reached its maximum rate"
	case api.HeldSnoozed:
		if h.Limit.ID == "" {
			return "a snooze blocks it" + render.Until(h.Until) // its own, or that of another run of its function
		}
		return "a snooze blocks " + group + render.Until(h.Until)
	case api.HeldPaused:
		if h.Limit.ID == "" {
			return "its rule is paused"
		}
		return "a pause blocks " + group + render.Until(h.Until)
	case api.HeldFunctionPaused:
		return "its function is paused: see belfry function resume --help"
	case api.HeldOneAtATime:
		return "it is queued behind " + cmp.Or(h.Behind, "an earlier item") + ", since its key runs one at a time"
	case api.HeldOldExecutor:
		return "the executors of its pool run a release that is too old: upgrade them"
	case api.HeldSecretsKey:
		return cmp.Or(render.Printable(h.Error), "a secret cannot be decrypted") + ": bring back secrets.key, or set a stored secret again"
	case api.HeldRestored:
		return "Belfry is in recovery mode: see belfry cluster resume --help"
	case api.HeldDrained:
		return "the executors of its pool are drained: see belfry cluster status"
	case api.HeldSlots:
		return "the executors are busy, or its function uses all its slots: see belfry cluster status"
	case api.HeldPreparing:
		if h.Error != "" {
			return "the executors cannot install its packages, and keep trying: " + render.Printable(h.Error)
		}
		return "the executors are installing its packages"
	case api.HeldNoExecutor:
		return cmp.Or(render.Printable(h.Error), "no executor can run it: see belfry cluster status")
	}
	return string(h.Reason) // of a later release
}
