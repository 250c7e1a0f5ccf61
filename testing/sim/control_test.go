package sim

import (
	"bytes"
	"context"
	"encoding/json/v2"
	"errors"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

// worldsMax is how many worlds a test tries until a planted fault has an effect. Each fault has one in at least a third
// of the worlds.
const worldsMax = 40

// TestControls proves that the judge finds errors of the product. Each case plants one, and names the properties that
// it may violate.
func TestControls(t *testing.T) {
	setting.Long(t)
	for name, c := range map[string]struct {
		plant    func(w *World) plantedFaults
		kinds    []string // of faults that the nemesis throws, so that the error has an effect
		violates []string // the judge must find one of these
	}{
		"an append without the expectation of the last message": {
			func(*World) plantedFaults { return onLog(func(l eventlog.Log) eventlog.Log { return unfencedLog{l} }) },
			[]string{faultLeaderLive, faultLeaderSlow, faultTwoLeaders, faultUnreliable}, []string{"L7", "L6"},
		},
		"a leader that acts on a commit before it is stored": {
			func(*World) plantedFaults {
				return onLog(func(l eventlog.Log) eventlog.Log { return falseAcknowledgements{l} })
			},
			[]string{faultUnreliable, faultCrash}, []string{"L1", "L6", "R6", "L7"},
		},
		"the result of an old attempt": {
			func(w *World) plantedFaults {
				w.plan.hosts, w.plan.long = 3, true
				return plantedFaults{message: new(reportForger).rewrite, executorTimeout: 5 * w.plan.scale} // so that old attempts exist
			},
			[]string{faultExecCut, faultExecKill}, []string{"R2", "R6"},
		},
		"a projection that forgets an event": {
			func(*World) plantedFaults { return onLog(func(l eventlog.Log) eventlog.Log { return wrongDates{l} }) },
			[]string{faultUnreliable}, []string{"P1", "L6"},
		},
		"a leader that lacks the times of a rate": {
			func(*World) plantedFaults {
				return onLog(func(l eventlog.Log) eventlog.Log { return timelessClaims{l} })
			},
			[]string{faultCrash, faultLeaderLive}, []string{"Q3"},
		},
		"runs that begin late": {
			func(w *World) plantedFaults {
				w.plan.timeout = 1000 * w.plan.scale // so that the leader does not end the runs before they begin
				return plantedFaults{startDelay: 100 * w.plan.scale}
			},
			[]string{faultUnreliable}, []string{"C3"},
		},
		"a trigger that forgets occurrences after a restart": {
			func(w *World) plantedFaults {
				w.plan.nodes = 1 // else another node decides them meanwhile
				return onLog(func(l eventlog.Log) eventlog.Log { return futureRuns{l, 5 * w.plan.scale} })
			},
			[]string{faultStoreLost}, []string{"C2", "C4"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := uint64(1); seed <= worldsMax; seed++ {
				_, v := run(t, seed, func(w *World) {
					w.plan.kinds, w.plan.nodes = c.kinds, max(w.plan.nodes, 3)
					w.planted = c.plant(w)
					w.populate()
				})
				for _, violation := range v.Violations {
					if slices.Contains(c.violates, violation.Property) {
						t.Logf("found with seed %d: %s", seed, violation)
						return
					}
				}
			}
			t.Errorf("the judge found no violation of %v in %d worlds", c.violates, worldsMax)
		})
	}
}

// onLog plants an error in the log of every node.
func onLog(wrap func(eventlog.Log) eventlog.Log) plantedFaults {
	return plantedFaults{log: func(_ string, l eventlog.Log) eventlog.Log { return wrap(l) }}
}

// unfencedLog appends a commit even if other messages have followed the last one that its node knows.
type unfencedLog struct{ eventlog.Log }

func (l unfencedLog) Append(ctx context.Context, node string, after uint64, id string, body []byte) error {
	for {
		err := l.Log.Append(ctx, node, after, id, body)
		if after == 0 || !errors.Is(err, eventlog.ErrOccupied) {
			return err
		}
		for m, err := l.Get(ctx, after+1); err == nil; m, err = l.Get(ctx, after+1) {
			if m.ID == id {
				return nil
			}
			after++
		}
	}
}

// falseAcknowledgements reports success for appends whose outcome is unknown.
type falseAcknowledgements struct{ eventlog.Log }

func (l falseAcknowledgements) Append(ctx context.Context, node string, after uint64, id string, body []byte) error {
	err := l.Log.Append(ctx, node, after, id, body)
	if after > 0 && errors.Is(err, eventlog.ErrUnknown) {
		return nil
	}
	return err
}

// followChanged follows a log, and changes the body of each message before it delivers it.
func followChanged(ctx context.Context, l eventlog.Log, seq uint64, deliver func(eventlog.Message) error, change func([]byte) []byte) error {
	return l.Follow(ctx, seq, func(m eventlog.Message) error {
		m.Body = change(m.Body)
		return deliver(m)
	})
}

// wrongDates delivers items with a wrong due time.
type wrongDates struct{ eventlog.Log }

func (l wrongDates) Follow(ctx context.Context, seq uint64, deliver func(eventlog.Message) error) error {
	return followChanged(ctx, l.Log, seq, deliver, func(body []byte) []byte {
		return bytes.ReplaceAll(body, []byte(`"run_date_time":"2000-01-0`), []byte(`"run_date_time":"2000-02-0`))
	})
}

// timelessClaims delivers claims without the times of their rates.
type timelessClaims struct{ eventlog.Log }

func (l timelessClaims) Follow(ctx context.Context, seq uint64, deliver func(eventlog.Message) error) error {
	return followChanged(ctx, l.Log, seq, deliver, func(body []byte) []byte {
		return bytes.ReplaceAll(body, []byte(`next_start_us"`), []byte(`unknown"`))
	})
}

// futureRuns delivers triggers whose next run is in the future, although it was due already.
type futureRuns struct {
	eventlog.Log
	in time.Duration
}

func (l futureRuns) Follow(ctx context.Context, seq uint64, deliver func(eventlog.Message) error) error {
	next := regexp.MustCompile(`"next_run":"([^"]+)"`)
	return followChanged(ctx, l.Log, seq, deliver, func(body []byte) []byte {
		return next.ReplaceAllFunc(body, func(found []byte) []byte {
			at, err := time.Parse(time.RFC3339Nano, string(next.FindSubmatch(found)[1]))
			if err != nil || !at.Before(time.Now()) {
				return found
			}
			return []byte(`"next_run":"` + time.Now().Add(l.in).UTC().Format(eventlog.TimeLayout) + `"`)
		})
	})
}

// reportForger changes reports of old attempts, so that they look like reports of the newest attempt.
type reportForger struct {
	mu     sync.Mutex
	newest map[string]attempt // by run
}

type attempt struct {
	executor, incarnation string
	number                int
}

func (f *reportForger) rewrite(m *nats.Msg) *nats.Msg {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.newest == nil {
		f.newest = map[string]attempt{}
	}
	token := strings.Split(m.Subject, ".")
	switch {
	case strings.HasPrefix(m.Subject, "belfry.run."):
		var message wire.Run
		_ = json.Unmarshal(m.Data, &message) // the leader has written it
		for _, r := range message.Split() {
			if r.Attempt >= f.newest[r.Run].number {
				f.newest[r.Run] = attempt{token[3], r.Incarnation, r.Attempt}
			}
		}
	case strings.HasPrefix(m.Subject, "belfry.result."):
		var r wire.Report
		if json.Unmarshal(m.Data, &r) != nil || r.Data.Attempt >= f.newest[r.Data.Run].number {
			return m
		}
		newest := f.newest[r.Data.Run]
		r.Data.Attempt, r.Data.Incarnation = newest.number, newest.incarnation
		data, err := json.Marshal(r)
		if err != nil {
			return m
		}
		return &nats.Msg{Subject: wire.DefaultPrefix.ReportSubject(newest.executor, r.Data.Partition), Data: data}
	}
	return m
}

// TestTheAuditorStopsANodeWithAWrongState proves that a node that reads wrong events is not ready, and names the
// reason: an event that is impossible in its state, or another state than that of the other nodes.
func TestTheAuditorStopsANodeWithAWrongState(t *testing.T) {
	setting.Long(t)
	for name, c := range map[string]struct {
		wrap   func(eventlog.Log) eventlog.Log
		reason string
	}{
		"a node reads wrong due times": {func(l eventlog.Log) eventlog.Log { return wrongDates{l} }, "C3"},
		"a node reads wrong names":     {func(l eventlog.Log) eventlog.Log { return wrongNames{l} }, "is not the same as on nodes"},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := uint64(1); seed <= worldsMax; seed++ {
				w, _ := run(t, seed, func(w *World) {
					w.plan.kinds, w.plan.nodes = []string{faultUnreliable}, 3
					w.planted.log = func(node string, l eventlog.Log) eventlog.Log {
						if node == "n2" {
							return c.wrap(l)
						}
						return l
					}
					w.populate()
				})
				found := strings.Join(w.failures, "\n")
				if found != "" && !strings.Contains(found, "node n2 is not ready") {
					t.Errorf("seed %d: the simulation does not name node n2 as not ready, but reports:\n%s", seed, found)
				}
				if strings.Contains(found, c.reason) {
					t.Logf("seed %d: %s", seed, found)
					return
				}
			}
			t.Errorf("no auditor found %q in %d worlds", c.reason, worldsMax)
		})
	}
}

// TestAMissingLeaderIsFound proves that the simulation fails if no node decides after all faults. Here none does, since
// the nodes elect only one leader.
func TestAMissingLeaderIsFound(t *testing.T) {
	setting.Long(t)
	for seed := uint64(1); seed <= worldsMax; seed++ {
		w, _ := run(t, seed, func(w *World) {
			w.plan.kinds, w.plan.nodes = []string{faultCrash}, 3
			w.planted.oneElection = true
			w.populate()
		})
		if strings.Contains(strings.Join(w.failures, "\n"), "and \"\" is elected") {
			return
		}
	}
	t.Errorf("the simulation found no missing leader in %d worlds", worldsMax)
}

// wrongNames delivers items with a wrong name.
type wrongNames struct{ eventlog.Log }

func (l wrongNames) Follow(ctx context.Context, seq uint64, deliver func(eventlog.Message) error) error {
	return followChanged(ctx, l.Log, seq, deliver, func(body []byte) []byte {
		return bytes.ReplaceAll(body, []byte(`"name":"item"`), []byte(`"name":"itme"`))
	})
}
