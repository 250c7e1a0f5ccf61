package effects_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestAReplayRunsFailedDeliveriesOnceAndNoOtherRule(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("ship", "note(n)")
	n.do("rule.create", fields{"name": "ship", "subject": "shop", "function": "ship", "one_at_a_time": true, "data": fields{"n": "{{ event.n }}"}})
	n.do("rule.create", fields{"name": "other", "subject": "shop", "function": "ship", "after": "1d"})
	post(n.process.HTTP, n.hook("shop", fields{"each": "body"}), `[{"n":1},{"number":2},{"number":3}]`)

	replay := strings.TrimSuffix(n.attention()[0].Remedy, " --dry-run")
	if said := n.paste("! " + replay); !strings.Contains(said, "still fails on 2 messages") {
		t.Errorf("before the fix, the replay says: %s", said)
	}

	n.do("rule.update", fields{"id": "ship", "data": fields{"n": "{{ event.n ?? event.number }}"}})
	n.restartFromLog()
	n.paste(replay + " && " + replay)

	wait.Until(t, "all messages have run in order", func() bool { return slices.Equal(n.notes(), []string{"1", "2", "3"}) })
	for _, name := range []string{"ship", "other"} {
		if made := ask[api.Rule](n, "rule.get", fields{"name": name}).Created; made != 3 {
			t.Errorf("the rule %s has made %d items, want 3", name, made)
		}
	}
	n.paste("belfry audit verify")
}
