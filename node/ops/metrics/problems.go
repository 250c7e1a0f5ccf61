package metrics

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/belfryhq/belfry/node/api/problem"
)

// problems reads the same status as "belfry cluster status --check", so the two cannot disagree.
func (m *Metrics) problems(to chan<- prometheus.Metric) {
	status := m.cfg.Status(context.Background())

	desc := describe("problem", "1 if belfry cluster status --check finds a problem of this kind when it asks this node; else 0.", "kind")
	for _, kind := range problem.Kinds() {
		to <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, number(problem.Has(&status, kind)), kind.String())
	}
}
