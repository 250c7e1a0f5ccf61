package metrics

import (
	"cmp"
	"context"
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/service/losses"
	"github.com/belfryhq/belfry/projection"
)

// Config has the functions that a scrape calls. They must be safe for concurrent use, and all but Status must be fast.
type Config struct {
	// Ready returns nil while /readyz answers 200.
	Ready func() error
	// Members lists the members of the cluster; none while the node starts.
	Members func() []api.NodeStatus
	// Room returns the disk's free bytes, and how many of them are reserved. It is nil if the event stream
	// is on another disk.
	Room func() (free, reserve int64)
	// CertificateExpiry returns when the certificate for callers expires; the zero time if it never does. It may be nil.
	CertificateExpiry func() time.Time
	// Losses has the refused deliveries and the dropped messages. Defaults to none.
	Losses *losses.Ledger
	// Status returns the response of cluster.status within seconds. Defaults to no metric of problems.
	Status func(context.Context) api.ClusterStatus
}

// Metrics are what /metrics shows.
type Metrics struct {
	*prometheus.Registry
	cfg     Config
	runs    *runs
	refused *prometheus.CounterVec
}

// scrapeTimeout bounds the wait for the scheduler: a scrape has 10 s by default.
const scrapeTimeout = time.Second

// New makes the metrics of a node that has no scheduler yet.
func New(cfg Config) *Metrics {
	m := &Metrics{Registry: prometheus.NewRegistry(), cfg: cfg, runs: newRuns()}
	m.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	m.MustRegister(m.runs.all...)
	m.refused = prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: namespace, Name: "access_refusals_total", Help: "Requests that the node has refused because of their token (unauthorized) or their permissions (forbidden).",
	}, []string{"code"})
	m.MustRegister(m.refused)
	for _, code := range []api.Code{api.Unauthorized, api.Forbidden} {
		m.refused.WithLabelValues(string(code)) // so that the first refusal shows as an increase
	}
	m.gauge("ready", "1 if the node is ready, as /readyz says; else 0.", func() float64 { return number(cfg.Ready() == nil) })
	if cfg.Room != nil {
		m.gauge("disk_free_bytes", "Free space on the disk of the data directory.", func() float64 {
			free, _ := cfg.Room()
			return float64(free)
		})
		m.gauge("disk_reserve_bytes", "With less free space than this, the node stores nothing new.", func() float64 {
			_, reserve := cfg.Room()
			return float64(reserve)
		})
	}
	if cfg.CertificateExpiry != nil {
		m.gauge("certificate_expiry_timestamp_seconds", "When the certificate of --tls-cert expires, in Unix time; +Inf without one.", m.certificateExpiry)
	}
	if cfg.Status != nil {
		m.MustRegister(collectorFunc(m.problems))
	}
	m.MustRegister(collectorFunc(m.members))
	return m
}

func (m *Metrics) certificateExpiry() float64 {
	expires := m.cfg.CertificateExpiry()
	if expires.IsZero() {
		return math.Inf(1)
	}
	return float64(expires.Unix())
}

// Refused counts a refusal of access.
func (m *Metrics) Refused(code api.Code) { m.refused.WithLabelValues(string(code)).Inc() }

// collectorFunc is a prometheus.Collector that is called at each scrape. Its series depend on the state, so it describes none.
type collectorFunc func(chan<- prometheus.Metric)

// Describe implements prometheus.Collector.
func (collectorFunc) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (a collectorFunc) Collect(to chan<- prometheus.Metric) { a(to) }

// Observe adds the counters and the state of a scheduler, which must have started.
func (m *Metrics) Observe(s *scheduler.Scheduler) {
	t := s.Stats()
	m.counter("events_total", "Events that the node has created.", t.Events.Load)
	m.counter("commits_total", "Commits that the node has stored. A commit contains one or more events.", t.Commits.Load)
	m.counter("commit_bytes_total", "Size of the commits that the node has stored.", t.CommitBytes.Load)
	m.counter("refusals_total", "Commands that the node has refused.", t.Refusals.Load)
	m.counter("void_reports_total", "Reports from executors that arrived too late, and were ignored.", t.VoidReports.Load)
	m.counter("slow_turns_total", "Iterations of the scheduler that kept all requests waiting for more than a second.", t.SlowTurns.Load)
	m.gauge("turn_max_seconds", "Longest iteration of the scheduler since the node started.", func() float64 { return time.Duration(t.TurnMaxNanos.Load()).Seconds() })
	m.counter("snapshot_stalls_total", "Pauses of the scheduler while it copied changed rows for the store.", func() uint64 { return uint64(t.Stalls.Load()) })
	m.gauge("snapshot_stall_max_seconds", "Longest pause of the scheduler for copying changed rows, since the node started.", func() float64 {
		return time.Duration(t.StallMaxNanos.Load()).Seconds()
	})
	m.gauge("clock_behind_seconds", "How far the node's clock is behind the event log; 0 if all is well.", func() float64 { return t.ClockBehind().Seconds() })
	m.gauge("stream_last_seq", "Sequence of the last message of the event stream that the node has read.", func() float64 { return float64(t.LastSeq.Load()) })
	m.gauge("stream_messages", "Messages in the event stream.", func() float64 { return float64(t.Messages.Load()) })
	m.gauge("stream_bytes", "Size of the event stream, before compression.", func() float64 { return float64(t.Bytes.Load()) })
	m.Unregister(m.runs.ended) // Metrics.scheduler collects it instead, after it has begun the series of new functions
	m.MustRegister(collectorFunc(func(to chan<- prometheus.Metric) { m.scheduler(s, to) }))
}

// ObserveDisk adds the size of the data directory, and how long the disk lasts. left is 0 without a forecast.
func (m *Metrics) ObserveDisk(bytes func() int64, left func() time.Duration) {
	m.gauge("disk_used_bytes", "Size of the data directory.", func() float64 { return float64(bytes()) })
	m.gauge("disk_full_in_seconds", "How long the disk lasts at last week's growth; +Inf without a forecast.", func() float64 {
		return cmp.Or(left().Seconds(), math.Inf(1))
	})
}

// ObserveFiles shows the size of the files of runs, and their limit.
func (m *Metrics) ObserveFiles(bytes, limit func() int64) {
	m.gauge("files_bytes", "Size of the files of runs.", func() float64 { return float64(bytes()) })
	m.gauge("files_limit_bytes", "Size of the files of runs at which valstorm.attach fails.", func() float64 { return float64(limit()) })
}

func (m *Metrics) counter(name, help string, value func() uint64) {
	m.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Namespace: namespace, Name: name, Help: help}, func() float64 { return float64(value()) }))
}

func (m *Metrics) gauge(name, help string, value func() float64) {
	m.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: namespace, Name: name, Help: help}, value))
}

const namespace = "belfry"

func describe(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc(prometheus.BuildFQName(namespace, "", name), help, labels, nil)
}

// members shows the members of the cluster, as this node knows them.
func (m *Metrics) members(to chan<- prometheus.Metric) {
	alive := describe("member_alive", "1 if the member responds, else 0, as this node sees it.", "member")
	leader := describe("member_leader", "1 if the member leads the cluster, else 0, as this node sees it.", "member")
	offset := describe("member_clock_offset_seconds", "How far the member's clock is ahead of the others, if it is wrong; else 0, as this node sees it.", "member")
	fsync := describe("member_fsync_seconds", "Median time of the last fsyncs on the member's disk; 0 if it is unknown, as with an external NATS.", "member")
	slow := describe("member_disk_slow", "1 from when the member's fsyncs take 100 ms, until they take under 50 ms; else 0.", "member")
	for _, n := range m.cfg.Members() {
		to <- prometheus.MustNewConstMetric(fsync, prometheus.GaugeValue, n.FsyncMS/1000, n.Name)
		to <- prometheus.MustNewConstMetric(slow, prometheus.GaugeValue, number(n.DiskSlow), n.Name)
		to <- prometheus.MustNewConstMetric(offset, prometheus.GaugeValue, n.ClockOffsetMS/1000, n.Name)
		to <- prometheus.MustNewConstMetric(alive, prometheus.GaugeValue, number(n.Alive), n.Name)
		to <- prometheus.MustNewConstMetric(leader, prometheus.GaugeValue, number(n.Role == api.RoleLeader), n.Name)
	}
}

// scheduler shows due runs and executors. It shows nothing, rather than zeros, while the scheduler does not
// answer.
func (m *Metrics) scheduler(s *scheduler.Scheduler, to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), scrapeTimeout)
	defer cancel()
	var ofState []prometheus.Metric
	err := s.Look(func(st *projection.State) {
		m.runs.expect(st.Records(eventlog.EntityFunction))
		ofState = append(stateMetrics(st), m.lossMetrics(st)...)
	})
	for _, metric := range ofState {
		to <- metric
	}
	m.runs.ended.Collect(to)
	if err != nil {
		return
	}
	st := s.Status(ctx)
	if st.Items == nil {
		return
	}
	gauge := func(d *prometheus.Desc, value float64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
	}
	oldest := 0.0
	if st.OldestDue != 0 {
		oldest = max(0, time.Since(st.OldestDue.Std()).Seconds())
	}
	gauge(describe("ready_items", "Runs that are due and wait for a free slot."), float64(st.Ready))
	gauge(describe("oldest_ready_seconds", "How long the oldest due run has waited."), oldest)

	executors := describe("executors", "Live executors of the pool. 0 if the pool has runs but no executor. The pools of tasks are named app:POOL.", "pool")
	slots := describe("executor_slots", "Runs that the pool's executors can execute at a time.", "pool")
	busy := describe("executor_slots_busy", "Slots with a run in them.", "pool")
	for name, p := range st.Pools {
		gauge(executors, float64(p.Executors), name)
		gauge(slots, float64(p.Slots), name)
		gauge(busy, float64(p.Busy), name)
	}

	running := describe("limit_running", "Attempts of a limit's functions that are in progress. Only the leader has it.", "limit")
	waiting := describe("limit_waiting", "Runs of a limit's functions that are due and have not started. Only the leader has it.", "limit")
	groups := describe("limit_groups", "Groups of a limit with running or waiting runs. Only the leader has it.", "limit")
	for name, use := range st.Limits {
		gauge(running, float64(use.Running), name)
		gauge(waiting, float64(use.Waiting), name)
		gauge(groups, float64(use.Groups), name)
	}
}

// stateMetrics shows waiting runs, the hold, the last backup, history, and the failures of rules. All nodes have the same.
func stateMetrics(st *projection.State) []prometheus.Metric {
	waiting := describe("waiting_runs", "Runs that wait in a step: for a time, a signal or their calls.")
	failures := describe("rule_failures_total", "Messages and events on which a rule has failed since it was created.", "rule")
	held := describe("held", "1 in recovery mode, in which nothing starts until belfry cluster resume; else 0.")
	backup := describe("last_backup_timestamp_seconds", "When the last backup was made, in Unix time; 0 if there was none.")
	kept := describe("history_bytes", "Size of history, as keep_bytes counts it.")
	since := describe("history_since_timestamp_seconds", "When history begins, in Unix time.")
	all := []prometheus.Metric{
		prometheus.MustNewConstMetric(kept, prometheus.GaugeValue, float64(st.History().Kept())),
		prometheus.MustNewConstMetric(since, prometheus.GaugeValue, float64(st.History().First.Time)/1000),
		prometheus.MustNewConstMetric(waiting, prometheus.GaugeValue, float64(st.CountWaiting())),
		prometheus.MustNewConstMetric(held, prometheus.GaugeValue, number(st.Cluster().Held())),
		prometheus.MustNewConstMetric(backup, prometheus.GaugeValue, float64(st.Cluster().LastBackup)/1000),
	}
	for _, r := range st.Rules() {
		all = append(all, prometheus.MustNewConstMetric(failures, prometheus.CounterValue, float64(st.Tally(r.ID).Failed), r.Name))
	}
	return all
}

func number(is bool) float64 {
	if is {
		return 1
	}
	return 0
}
