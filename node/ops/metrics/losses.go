package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/service/losses"
	"github.com/belfryhq/belfry/projection"
)

// lossMetrics shows refused deliveries and dropped messages. Each series begins at zero, so that the first loss is an increase.
func (m *Metrics) lossMetrics(st *projection.State) (all []prometheus.Metric) {
	if m.cfg.Losses == nil {
		return nil
	}

	totals := map[losses.Key]int{}
	for _, t := range m.cfg.Losses.Tallies() {
		totals[t.Key] = t.Total
	}
	add := func(desc *prometheus.Desc, record *eventlog.Meta, reasons ...losses.Reason) {
		for _, reason := range reasons {
			total := totals[losses.Key{Record: record.ID, Reason: reason}]
			all = append(all, prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(total), record.Name, string(reason)))
		}
	}

	refused := describe("hook_refusals_total", "Webhook deliveries that the node has refused.", "hook", "reason")
	add(refused, new(eventlog.Meta), losses.WrongURL)
	for _, hook := range st.Records(eventlog.EntityHook) {
		add(refused, hook.Header(), losses.OfHooks()...)
	}

	dropped := describe("messages_dropped_total", "Messages that a rule has dropped because of a pause or a failure, while the node was the leader.", "rule", "reason")
	for _, rule := range st.Rules() {
		add(dropped, rule.Header(), losses.OfRules()...)
	}
	return all
}
