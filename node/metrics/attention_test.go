package metrics

import (
	"context"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

func TestASlowSearchForAttentionServesTheNextScrape(t *testing.T) { synctest.Test(t, scrapeTwice) }

func scrapeTwice(t *testing.T) {
	const takes = 10 * time.Second
	defer time.Sleep(takes)

	m := New(Config{Ready: func() error { return nil }, Members: func() []api.NodeStatus { return nil }})
	m.ObserveAttention(func(context.Context) ([]api.Attention, error) {
		time.Sleep(takes)
		return []api.Attention{{Kind: api.AttentionOverdue, Count: 2}, {Kind: api.AttentionOverdue, Count: 3}, {Kind: api.AttentionExpired, Count: 1}}, nil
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
			if family.GetName() == "belfry_attention" {
				got[series.GetLabel()[0].GetValue()] = series.GetGauge().GetValue()
			}
		}
	}

	if want := map[string]float64{"overdue": 5, "behind": 0, "skipping": 0, "expired": 1, "backfill_ended": 0}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
