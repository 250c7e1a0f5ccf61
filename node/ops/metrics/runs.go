package metrics

import (
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// functionsMax is how many functions have series of their own. Each has four, in Prometheus' memory, for
// every node.
const functionsMax = 100

// otherFunctions is the label of all others, and of automations.
const otherFunctions = "other"

// otherReasons is the label of the cold starts whose reason this release does not know. So executors cannot add series.
const otherReasons = "other"

// Ends of attempts and of runs, as labels.
const (
	completed  = "completed"
	failed     = "failed"
	timedOut   = "timed_out"
	canceled   = "canceled"
	lost       = "lost"
	handedBack = "handed_back"
	waiting    = "waiting"
	snoozed    = "snoozed"
)

// runs counts the events of runs.
type runs struct {
	all                          []prometheus.Collector
	ended, attempts, skipped     *prometheus.CounterVec
	claims                       prometheus.Counter
	appended, lateness, duration prometheus.Histogram
	coldStarts                   *prometheus.CounterVec
	load                         prometheus.Histogram

	mu        sync.Mutex
	functions map[string]bool // the labels of ended
}

func newRuns() *runs {
	counters := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: namespace, Name: name, Help: help}, labels)
	}
	histogram := func(name, help string, bounds ...float64) prometheus.Histogram {
		return prometheus.NewHistogram(prometheus.HistogramOpts{Namespace: namespace, Name: name, Help: help, Buckets: bounds})
	}
	r := &runs{
		ended:    counters("runs_total", "Runs that have ended, by function and final status.", "function", "status"),
		claims:   prometheus.NewCounter(prometheus.CounterOpts{Namespace: namespace, Name: "claims_total", Help: "Attempts that were given to an executor."}),
		attempts: counters("attempts_ended_total", "Attempts that have ended, by outcome. A run has more than one if it is retried.", "how"),
		skipped:  counters("occurrences_skipped_total", "Due times of schedules that did not become a run, by reason.", "reason"),
		appended: histogram("append_seconds", "Time until the event stream confirmed a commit.",
			.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10),
		lateness: histogram("run_lateness_seconds", "Time from when a run was due to the start of its code. Counted when the run ends.",
			.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30, 60, 300, 3600),
		duration: histogram("attempt_duration_seconds", "Time that the code of an attempt ran.",
			.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30, 60, 300, 900, 3600),
		coldStarts: counters("cold_starts_total", "Attempts that needed a new worker, by reason. Counted when the attempt ends.", "reason"),
		load: histogram("cold_start_seconds", "Time that a new worker took to start and to load the function.",
			.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30, 60),
		functions: map[string]bool{},
	}
	r.all = []prometheus.Collector{r.ended, r.claims, r.attempts, r.skipped, r.appended, r.lateness, r.duration, r.coldStarts, r.load}
	// Begin all series at 0. rate() would miss the first run if the series began with it, at 1.
	for _, how := range []string{completed, failed, timedOut, canceled, lost, handedBack, waiting, snoozed} {
		r.attempts.WithLabelValues(how)
	}
	for _, why := range eventlog.Skips() {
		r.skipped.WithLabelValues(string(why))
	}
	for _, reason := range record.ColdReasons() {
		r.coldStarts.WithLabelValues(string(reason))
	}
	r.coldStarts.WithLabelValues(otherReasons)
	r.label(nil)
	return r
}

// expect begins the series of functions that have not run yet, the oldest first.
func (r *runs) expect(newestFirst []projection.Record) {
	for _, f := range slices.Backward(newestFirst) {
		r.label(f.(*projection.Function))
	}
}

// label returns the label of a function's runs, or otherFunctions if there are too many functions. f is nil for a
// deleted function, or an automation.
func (r *runs) label(f *projection.Function) string {
	label := otherFunctions
	if f != nil {
		label = f.Name
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.functions[label]:
	case len(r.functions) > functionsMax: // one of the labels is otherFunctions
		return otherFunctions
	default:
		r.functions[label] = true
		for _, status := range []string{completed, failed, timedOut, canceled} {
			r.ended.WithLabelValues(label, status)
		}
	}
	return label
}

// Stored counts the events of a commit that this node has stored: see scheduler.Config.
func (m *Metrics) Stored(state *projection.State, events []eventlog.Event, took time.Duration) {
	r := m.runs
	r.appended.Observe(took.Seconds())
	for n := range events {
		id := events[n].Subject
		switch d := events[n].Data.(type) {
		case *eventlog.TriggerSkipped:
			r.skipped.WithLabelValues(string(d.Reason)).Add(float64(d.Count))
		case *eventlog.Claimed:
			r.claims.Inc()
		case *eventlog.Interrupted:
			how := lost
			if d.Reason == eventlog.InterruptionHandedBack {
				how = handedBack
			}
			r.attempt(how, eventlog.Ended{})
		case *eventlog.RetryScheduled:
			r.attempt(failure(d.Error, d.Stopped), d.Ended)
		case *eventlog.Suspended:
			r.attempt(waiting, d.Ended)
		case *eventlog.Snoozed:
			r.attempt(snoozed, d.Ended)
		case *eventlog.Completed:
			r.attempt(completed, d.Ended)
			r.run(state, id, completed, d.Ended)
		case *eventlog.Failed:
			how := failure(d.Error, d.Stopped)
			r.attempt(how, d.Ended)
			if how == lost {
				how = failed
			}
			r.run(state, id, how, d.Ended)
		case *eventlog.Canceled:
			if d.Finished != 0 { // else no attempt was open
				r.attempt(canceled, d.Ended)
			}
			r.run(state, id, canceled, d.Ended)
		}
	}
}

func (r *runs) attempt(how string, ended eventlog.Ended) {
	r.attempts.WithLabelValues(how).Inc()
	if ended.Started != 0 {
		r.duration.Observe(max(0, ended.Finished.Std().Sub(ended.Started.Std()).Seconds()))
	}
	if ended.ColdStart != nil {
		r.coldStart(ended.ColdStart)
	}
}

func (r *runs) coldStart(cold *eventlog.ColdStart) {
	label := otherReasons
	if record.IsColdReason(cold.Reason) {
		label = cold.Reason
	}

	r.coldStarts.WithLabelValues(label).Inc()
	r.load.Observe(float64(cold.LoadMS) / 1000)
}

func (r *runs) run(state *projection.State, id, status string, ended eventlog.Ended) {
	job := state.Job(id)
	if job == nil || job.RunSince() == 0 { // an item that was canceled before its first attempt has no run
		return
	}
	if job.Live.Draft != nil { // its failure must not set off the alerts of the saved function
		return
	}

	r.ended.WithLabelValues(r.label(state.FunctionOf(job)), status).Inc()
	if ended.Started != 0 || ended.LatenessMS != 0 {
		r.lateness.Observe(ended.LatenessMS / 1000)
	}
}

// failure says how an attempt failed. An error that the code raised may have the same type as one
// of Belfry's, but it has a traceback.
func failure(e eventlog.Error, stopped eventlog.Stop) string {
	switch {
	case e.Traceback != "" && stopped == "":
	case e.Type == command.ErrorTimeout:
		return timedOut
	case e.Type == command.ErrorExecutorLost:
		return lost
	}
	return failed
}
