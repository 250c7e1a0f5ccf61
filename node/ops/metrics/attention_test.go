package metrics

import (
	"context"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

func TestASlowSearchForAttentionServesTheNextScrape(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		scrapeTwice(t, false, map[string]float64{"overdue": 5, "behind": 0, "skipping": 0, "expired": 1, "backfill_ended": 0, "unreadable": 0, "stranded": 0, "outbox": 0, "refused": 0, "dropped": 0, "backup": 0, "incomplete": 0})
	})
}

func TestAnIncompleteSearchForAttentionShowsNoZeros(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		scrapeTwice(t, true, map[string]float64{"overdue": 5, "expired": 1, "incomplete": 1})
	})
}

func scrapeTwice(t *testing.T, incomplete bool, want map[string]float64) {
	t.Helper()
	const takes = 10 * time.Second
	defer time.Sleep(takes)

	m := New(Config{Ready: func() error { return nil }, Members: func() []api.NodeStatus { return nil }})
	m.ObserveAttention(func(context.Context) ([]api.Attention, bool, error) {
		time.Sleep(takes)
		return []api.Attention{{Kind: api.AttentionOverdue, Count: 2}, {Kind: api.AttentionOverdue, Count: 3}, {Kind: api.AttentionExpired, Count: 1}}, incomplete, nil
	})

	m.Gather()
	time.Sleep(takes)
	families, err := m.Gather()
	if err != nil {
		t.Fatal(err)
	}

	got := map[string]float64{}
	for _, family := range families {
		for _, series := range family.GetMetric() {
			switch family.GetName() {
			case "belfry_attention_incomplete":
				got["incomplete"] = series.GetGauge().GetValue()
			case "belfry_attention":
				got[series.GetLabel()[0].GetValue()] = series.GetGauge().GetValue()
			}
		}
	}

	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
