// Package metrics shows Prometheus what a node does.
//
// Runs, attempts and skipped occurrences are counted from the events that the node has stored, so the sum
// over all nodes counts each of them once. Each scrape asks for the present state, such as free slots.
//
//	scheduler ── events of a stored commit ──▶ counters, histograms ──┐
//	scheduler, node ────── present state ────▶ gauges ────────────────┴─▶ /metrics
//
// ../manual/reference/metrics.md lists the metrics for operators;
// alerts.yml has alert rules, and grafana-dashboard.json a dashboard. A Metrics is safe for concurrent use.
package metrics
