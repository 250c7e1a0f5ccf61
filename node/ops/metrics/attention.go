package metrics

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/belfryhq/belfry/node/api"
)

// attentionTimeout bounds the search for work that needs attention, which reads the index of a backlog.
const attentionTimeout = 30 * time.Second

// attention counts the work that is not being done. A search may outlast its scrape, and then serves the next one. Otherwise
// the metric would vanish just when a busy node has a large backlog.
type attention struct {
	list      func(context.Context) (entries []api.Attention, incomplete bool, err error)
	searching atomic.Bool
	counts    atomic.Pointer[attentionCounts] // nil before the first search has ended
}

// attentionCounts is the result of a search.
type attentionCounts struct {
	byKind     map[api.AttentionKind]int
	incomplete bool
}

// ObserveAttention adds the work that is not being done. While list fails or is incomplete, a scrape says so, and shows no zeros.
func (m *Metrics) ObserveAttention(list func(context.Context) (entries []api.Attention, incomplete bool, err error)) {
	a := &attention{list: list}
	m.MustRegister(collectorFunc(func(to chan<- prometheus.Metric) {
		if m.cfg.Ready() == nil { // else list would wait for the event stream
			a.refresh()
			a.collect(to)
		}
	}))
}

// refresh starts a search, unless one is under way, and waits briefly for it.
func (a *attention) refresh() {
	underWay := a.searching.Swap(true)
	if underWay {
		return
	}

	done := make(chan struct{})
	go func() {
		defer close(done)
		defer a.searching.Store(false)
		a.search()
	}()

	select {
	case <-done:
	case <-time.After(2 * scrapeTimeout):
	}
}

func (a *attention) search() {
	ctx, cancel := context.WithTimeout(context.Background(), attentionTimeout)
	defer cancel()

	entries, incomplete, err := a.list(ctx)

	counts := attentionCounts{byKind: map[api.AttentionKind]int{}, incomplete: incomplete || err != nil}
	for _, entry := range entries {
		counts.byKind[entry.Kind] += entry.Count
	}
	a.counts.Store(&counts)
}

func (a *attention) collect(to chan<- prometheus.Metric) {
	counts := a.counts.Load()
	if counts == nil {
		return
	}

	desc := describe("attention", "Runs, due times and messages that need attention, as belfry run failures lists them.", "kind")
	for _, kind := range api.AttentionKinds() {
		if n := counts.byKind[kind]; n > 0 || !counts.incomplete {
			to <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(n), string(kind))
		}
	}

	incomplete := 0.0
	if counts.incomplete {
		incomplete = 1
	}
	desc = describe("attention_incomplete", "1 if the node could not examine all work, so that belfry_attention may miss some.")
	to <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, incomplete)
}
