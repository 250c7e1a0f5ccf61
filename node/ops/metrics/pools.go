package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/belfryhq/belfry/node/api"
)

// ObservePools adds the backlog of each pool. A node that is not ready shows none, since its counts may be old.
func (m *Metrics) ObservePools(list func() ([]api.Queue, error)) {
	m.MustRegister(collectorFunc(func(to chan<- prometheus.Metric) {
		if m.cfg.Ready() != nil {
			return
		}

		queues, err := list()
		if err != nil {
			return // zeros would make an autoscaler stop executors; the scheduler logs a defect or a failed store
		}

		for _, q := range queues {
			collectPool(q, to)
		}
	}))
}

func collectPool(q api.Queue, to chan<- prometheus.Metric) {
	pool := q.Pool
	if q.Tasks {
		pool = api.QueueOfTasks + pool
	}

	oldest := 0.0
	if q.OldestDue != 0 {
		oldest = max(0, time.Since(q.OldestDue.Std()).Seconds())
	}

	gauge := func(d *prometheus.Desc, value float64) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, pool)
	}
	gauge(describe("pool_backlog", "Due runs that wait for a slot, or for the pool's first executor. More executors would start them.", "pool"), float64(q.Due))
	gauge(describe("pool_oldest_seconds", "How long the oldest run of the backlog has been due; 0 without a backlog.", "pool"), oldest)
	gauge(describe("pool_blocked", "Due runs that more executors would not start, as with a limit, a pause, a drain or a missing task.", "pool"), float64(q.Blocked))
	gauge(describe("pool_running", "Runs that the pool's executors have, including async and prefetched ones.", "pool"), float64(q.Running))
}
