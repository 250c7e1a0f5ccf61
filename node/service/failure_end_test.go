package service

import (
	"fmt"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/setting"
)

func (r *byHand) failForGood() {
	r.t.Helper()
	r.end(command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: "KeyError"}})
}

func (r *byHand) succeed() {
	r.t.Helper()
	r.end(command.EndedCompleted, command.Reported{})
}

// startBy claims the run that a request creates.
func (r *byHand) startBy(verb, body string) *byHand {
	r.t.Helper()
	shortPause()
	run := &byHand{testCluster: r.testCluster, id: r.must("a", verb, "", body)}
	run.claim()
	shortPause()
	return run
}

func TestAFailureCountsWhenItEnds(t *testing.T) {
	setting.Long(t)
	const day = 24 * time.Hour
	for _, lasts := range []time.Duration{2 * time.Second, time.Hour, time.Hour + time.Millisecond, 7 * time.Hour, day, 8 * day, 30 * day, 400 * day} {
		t.Run(lasts.String(), func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				r.tell(`run.cancel {"id":"$r"}`)
				shortPause()

				now := eventlog.TimeOf(time.Now())
				r.id = "run_00000000000000000000000001"
				created := &eventlog.RunCreated{}
				created.Function.ID = r.must("a", "function.get", "", `{"name":"hello"}`)
				for _, node := range []string{"a", "b"} {
					r.fold(node, eventlog.EntityRun, r.id, r.id, now-eventlog.Time(lasts.Milliseconds()), created)
					r.fold(node, eventlog.EntityRun, r.id, r.id, now, failed("x"))
				}
				r.must("a", "run.count", "", `{}`) // saves what was folded

				r.tellAll(fmt.Sprintf(`
					run.failures {} => {"failures":[{"run":"$r","count":1}]}
					run.failures {"since":%[1]q} => {"failures":[{"run":"$r","count":1}]}
					run.failures {"since":%[2]q} => {"failures":[]}
					run.stats {} => {"failed":1}
					run.stats {"since":%[1]q} => {"failed":1,"steps":[{"from":%[1]q}]}
					run.timeline {"since":%[1]q} => {"failed":1,"older":1,"rows":[{"past":[{"from":%[1]q,"run":"$r"}]}]}
					run.list {"failure":"$r"} => {"records":[{"id":"$r"}]}
					run.count {"ended_since":%[1]q,"ended_until":%[2]q} => {"count":1}
					run.count {"status":"Failed","ended_until":%[1]q} => {"count":0}
					run.count {"since":%[1]q} => {"count":0}
					run.retry_many {"failure":"$r","dry_run":true} => {"matched":1}
					run.retry_many {"ended_since":%[1]q,"dry_run":true} => {"matched":1}`, now, now+1))
			})
		})
	}
}

func TestStatsCountRunsThatEndAfterPruning(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.mark()
		r.cut()
		r.claim()
		r.failForGood()

		r.tell(`run.stats {} => {"failed":1}`)
		r.tell(`run.failures {} => {"failures":[{"run":"$r"}]}`)
	})
}

func TestOnlyARunThatBeganAfterAFailureResolvesIt(t *testing.T) {
	for name, endsFirst := range map[string]bool{"the success ends before the failure": true, "the success ends after the failure": false} {
		t.Run(name, func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				trigger := r.must("a", "trigger.create", "", `{"name":"t","function":"hello","cron_schedule":"@yearly","overlap":"allow"}`)
				checkHealth := func(failures int, recoveredBy string) {
					_ = r.leader.cfg.Scheduler.Look(func(st *projection.State) {
						if got := st.Trigger(trigger); got.FailuresInARow != failures || got.RecoveredBy != recoveredBy {
							t.Errorf("got %d failures and a recovery by %q, want %d and %q", got.FailuresInARow, got.RecoveredBy, failures, recoveredBy)
						}
					})
				}

				failing := r.startBy("trigger.run", `{"id":"t"}`)
				overlapping := r.startBy("trigger.run", `{"id":"t"}`)
				if endsFirst {
					overlapping.succeed()
				}
				failing.failForGood()
				if !endsFirst {
					overlapping.succeed()
				}
				failing.tell(`run.failures {} => {"failures":[{"run":"$r"}]}`)
				checkHealth(1, "")

				later := r.startBy("trigger.run", `{"id":"t"}`)
				later.succeed()
				r.tell(`run.failures {} => {"failures":[]}`)
				checkHealth(0, later.id)
			})
		})
	}
}

func TestResolveDoesNotCoverAnOlderRunThatFailsLater(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		younger := r.startBy("function.run", `{"id":"hello"}`)
		younger.failForGood()
		r.failForGood()

		younger.tell(`run.resolve {"id":"$r"}`)
		r.tell(`run.failures {} => {"failures":[{"run":"$r","count":1}]}`)
	})
}

func TestWithCatchUpAllEachOccurrenceIsItsOwnWork(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tell(`trigger.create {"name":"t","function":"hello","cron_schedule":"@every 1s","catch_up":"all"}`)
		next := func() *byHand {
			r.tell("wait 1100ms")
			run := &byHand{testCluster: r.testCluster, id: r.newest()}
			run.claim()
			return run
		}
		first := next()
		first.failForGood()
		next().succeed()

		first.tellAll(`
			run.failures {} => {"failures":[{"run":"$r"}]}
			trigger.update {"id":"t","catch_up":"latest"}
			run.retry_many {"trigger":"t","dry_run":true} => {"matched":1}`)

		r.startBy("run.retry", `{"id":"`+first.id+`"}`).succeed()
		r.tell(`run.failures {} => {"failures":[]}`)
	})
}
