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

func TestTheAdviceAfterAPauseRunsEachDroppedMessageOnce(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("ship", "note(n)")
	n.do("rule.create", fields{"name": "ship", "subject": "shop", "function": "ship", "one_at_a_time": true})
	n.do("rule.create", fields{"name": "other", "subject": "shop", "function": "ship", "after": "1d"})
	shop := n.hook("shop", fields{"each": "body", "id_from": "body.n"})

	n.paste("belfry rule pause ship --keep-messages=false")
	post(n.process.HTTP, shop, `[{"n":1},{"n":2}]`)
	n.paste("belfry rule resume ship")
	if said := n.paste("belfry rule replay ship --since 1h"); !strings.Contains(said, "replayed 0 messages") {
		t.Errorf("without --dropped, the replay says: %s", said)
	}

	post(n.process.HTTP, shop, `[{"n":1}]`)
	if said := n.paste(strings.TrimSuffix(n.attention()[0].Remedy, " --dry-run")); !strings.Contains(said, "replayed 1 message;") {
		t.Errorf("after the resend of one message, the remedy says: %s", said)
	}

	n.restartFromLog()
	post(n.process.HTTP, shop, `[{"n":1},{"n":2},{"n":3}]`)

	wait.Until(t, "each message has run once", func() bool { return slices.Equal(n.notes(), []string{"1", "2", "3"}) })
	if made := ask[api.Rule](n, "rule.get", fields{"name": "other"}).Created; made != 3 {
		t.Errorf("the other rule has made %d items, want 3", made)
	}
	n.paste("belfry audit verify")
}
