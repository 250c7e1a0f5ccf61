package metrics

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/belfryhq/belfry/node/api"
)

// attentionTimeout bounds the search for work that needs attention, which reads the index of a backlog.
const attentionTimeout = 5 * time.Second

// ObserveAttention adds the work that is not being done. While list fails, a scrape shows nothing rather than zeros.
func (m *Metrics) ObserveAttention(list func(context.Context) ([]api.Attention, error)) {
	desc := describe("attention", "Runs and occurrences that are not being done, as belfry run failures lists them.", "kind")

	m.MustRegister(collectorFunc(func(to chan<- prometheus.Metric) {
		if m.cfg.Ready() != nil { // list would wait for the event stream
			return
		}

		ctx, cancel := context.WithTimeout(context.Background(), attentionTimeout)
		defer cancel()

		entries, err := list(ctx)
		if err != nil {
			return
		}

		counts := map[api.AttentionKind]int{}
		for _, a := range entries {
			counts[a.Kind] += a.Count
		}
		for _, kind := range api.AttentionKinds() {
			to <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(counts[kind]), string(kind))
		}
	}))
}
