package service

import (
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

const noFailures = `run.failures {} => {"failures":[]}`

// firesTask lets the schedule t of the task mail have its next due time, and takes that run.
func (r *byHand) firesTask() {
	r.t.Helper()
	time.Sleep(time.Hour)
	shortPause()

	r.look(func(st *projection.State) {
		for t := range st.Triggers {
			r.takes(t.LastRun)
		}
	})
	r.claim()
}

func (r *byHand) takes(job string) {
	r.id = job
	r.attempt = 0
}

// handsOn completes the claimed job with a successor for the work of the run first, and returns that item.
func (r *byHand) handsOn(first string, decides bool) string {
	r.t.Helper()
	item := r.sendsSuccessor(first, decides)
	r.end(command.EndedCompleted, command.Reported{Result: jsontext.Value("null")})
	return item
}

func (r *byHand) sendsSuccessor(first string, decides bool) string {
	r.t.Helper()
	job := r.id
	r.id = eventlog.PrefixRun + eventlog.Suffix(job)
	defer func() { r.id = job }()

	time.Sleep(time.Millisecond)
	item := fmt.Sprintf("sci_%016d", time.Now().UnixMilli())
	work := fmt.Sprintf(`{"run":%q,"decides":%t,"succeeds":true}`, first, decides)
	r.sends("item.create", item, `{"id":"`+item+`","name":"next","after":"0s","function":"mail","data":{"_celery":{"properties":{"belfry_work":`+work+`}}}}`, item)

	time.Sleep(time.Millisecond)
	return item
}

func withScheduledTask(t *testing.T, test func(r *byHand, first string)) {
	withRunByHand(t, func(r *byHand) {
		r.tellAll(createMailTask + `
			run.cancel {"id":"$r"}
			trigger.create {"name":"t","cron_schedule":"@hourly","function":"mail","overlap":"allow"}`)
		r.firesTask()
		test(r, r.id)
	})
}

func (r *byHand) wantSchedule(status, outcome string) {
	r.t.Helper()
	r.tellAll(`
		trigger.get {"name":"t"} => {"last_run":{"status":"` + status + `"}}
		trigger.ledger {"id":"t"} => {"rows":[{"outcome":"` + outcome + `"}],"totals":{"duplicated":0}}`)
}

func TestASuccessorDecidesHowTheRunOfAScheduleEnds(t *testing.T) {
	withScheduledTask(t, func(r *byHand, first string) {
		r.tell(`rule.create {"name":"alert","subject":["belfry.feed.item.*.failed"],"when":"event.trigger.name == 't'","function":"hello"}`)

		link := r.handsOn(first, true)
		r.tell(`run.get {"id":"$r"} => {"status":"Completed","successor":"` + link + `"}`)
		r.wantSchedule("Processing", "open")

		r.takes(link)
		r.claim()
		last := r.handsOn(first, true)
		r.wantSchedule("Processing", "open")

		r.testCluster.end(last, command.EndedFailed)
		r.wantSchedule("Failed", "failed")
		r.id = eventlog.RunOfItem(last)
		r.tellAll(`
			run.get {"id":"` + first + `"} => {"outcome":{"status":"Failed","run":"$r"}}
			run.get {"id":"$r"} => {"first_run":"` + first + `"}
			run.stats {"trigger":"t"} => {"completed":0,"failed":1}
			item.count {"rule":"alert"} => {"count":1}
			run.failures {} => {"failures":[{"run":"$r"}]}
			run.retry_many {"function":"mail","dry_run":true} => {"matched":1,"doubts":null}`)

		rerun := r.must("a", "run.retry", "", `{"id":"`+r.id+`","once":true}`)
		r.testCluster.end(rerun, command.EndedCompleted)
		r.tellAll(noFailures + `
			trigger.ledger {"id":"t"} => {"rows":[{"outcome":"rerun","runs":[{"kind":"scheduled"},{"kind":"successor"},{"kind":"successor"},{"kind":"rerun"}]}]}`)
	})
}

func TestABackfillRepeatsATimeWhoseSuccessorHasFailed(t *testing.T) {
	withScheduledTask(t, func(r *byHand, first string) {
		r.testCluster.end(r.handsOn(first, true), command.EndedFailed)

		r.tell(`trigger.backfill {"id":"t","from":"2000-01-01","missing":true} => {"count":1}`)
		shortPause()
		r.tell(`trigger.ledger {"id":"t"} => {"rows":[{"outcome":"open","runs":[{},{},{"kind":"backfill"}]}]}`)
	})
}

func TestASuccessorMayEndBeforeTheRunThatHasSentIt(t *testing.T) {
	for ending, want := range map[command.Ending][2]string{command.EndedFailed: {"Failed", "failed"}, command.EndedCompleted: {"Completed", "completed"}} {
		withScheduledTask(t, func(r *byHand, first string) {
			r.testCluster.end(r.sendsSuccessor(first, true), ending)
			time.Sleep(time.Second)
			r.end(command.EndedCompleted, command.Reported{Result: jsontext.Value("null")})

			r.wantSchedule(want[0], want[1])
			r.tell(fmt.Sprintf(`run.count {"unresolved":true} => {"count":%d}`, map[string]int{"failed": 1}[want[1]]))
		})
	}
}

func TestTheWorkIsOpenWhileTheMembersOfAGroupDoIt(t *testing.T) {
	withScheduledTask(t, func(r *byHand, first string) {
		member := r.handsOn(first, false)

		r.takes(member)
		r.claim()
		body := r.sendsSuccessor(first, true)
		r.end(command.EndedCompleted, command.Reported{Result: jsontext.Value("null")})
		r.wantSchedule("Processing", "open")

		r.mark()
		r.testCluster.end(body, command.EndedCompleted)
		r.wantSchedule("Completed", "completed")

		r.cut()
		r.start("c", memlog.Faults{})
		shortPause()
		r.wantPart("c", "trigger.get", `{"name":"t"}`, `"status":"Completed"`)
		r.checkStates("a", "c")
	})
}

func TestARunWithAFailedSuccessorResolvesNoEarlierFailure(t *testing.T) {
	withScheduledTask(t, func(r *byHand, _ string) {
		r.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "KeyError"}})

		r.firesTask()
		r.testCluster.end(r.handsOn(r.id, true), command.EndedFailed)
		r.tell(`run.count {"unresolved":true,"trigger":"t"} => {"count":2}`)

		r.firesTask()
		r.testCluster.end(r.handsOn(r.id, true), command.EndedCompleted)
		r.tell(`run.count {"unresolved":true,"trigger":"t"} => {"count":0}`)
	})
}

func TestARunCannotDecideTheWorkOfAnotherUser(t *testing.T) {
	withScheduledTask(t, func(r *byHand, first string) {
		r.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "KeyError"}})
		r.tell(`user.create {"id":"ann","name":"Ann"}`)

		r.takes(r.must("a", "item.create", "", `{"name":"a","after":"0s","function":"mail","running_user":"ann"}`))
		r.claim()
		r.testCluster.end(r.handsOn(first, true), command.EndedCompleted)
		r.wantSchedule("Failed", "failed")
	})
}

func TestTheRetryOfATaskShowsItsErrorAndUsesNoAttempt(t *testing.T) {
	withScheduledTask(t, func(r *byHand, _ string) {
		r.tell(`function.update {"id":"mail","retry":{"max_attempts":2,"backoff":"1s"}}`)
		retry := command.Reported{Snooze: command.SnoozeRun, RetryByTask: true, RetryAfterMS: 60_000, Error: eventlog.Error{Type: "OSError"}}

		for number := 1; number <= 3; number++ {
			attempt := command.RunningAttempt{Run: r.id, Attempt: r.attempt, Executor: "x1", Incarnation: "i1"}
			step := eventlog.RunStep{Name: fmt.Sprint("Celery retry ", number), Thread: true, Result: jsontext.Value("{}")}
			if err := r.do(command.StoreStep{By: bySystem(), RunningAttempt: attempt, Version: 1, Number: number, Step: step}); err != nil {
				t.Fatal(err)
			}

			r.end(command.EndedFailed, retry)
			r.tell(fmt.Sprintf(`run.get {"id":"$r"} => {"status":"Queued","attempt":%d,"error":{"type":"OSError"},"has_steps":null,"held":null}`, number))
			r.tell(`run.skip {"id":"$r","retry":true}`)
			time.Sleep(time.Millisecond)
			r.claim()
		}

		r.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "KeyError"}})
		r.tell(`run.get {"id":"$r"} => {"status":"Queued","steps":[{"status":"Failed"},{},{}]}`)
	})
}

func TestRulesSeeTheEndOfASuccessorAsThatOfTheSchedulesRun(t *testing.T) {
	withScheduledTask(t, func(r *byHand, first string) {
		rule := func(name, subject, when string) {
			r.tell(`rule.create {"name":"` + name + `","subject":["belfry.feed.` + subject + `"],"when":"` + when + `","after":"9h","function":"hello"}`)
		}
		rule("page", "run.*.failed", "event.source.kind == 'trigger' and event.id == '"+first+"' and event.failures_in_a_row == 1")
		rule("any failure", "*.*.failed", "event.trigger.name == 't'")
		rule("success", "run.*.completed", "true")
		rule("works again", "run.*.completed", "event.recovered and event.trigger.name == 't'")
		rule("items", "item.*.completed", "event.source.kind == 'item'")

		wantItems := func(counts map[string]int) {
			t.Helper()
			for name, count := range counts {
				r.tell(fmt.Sprintf(`item.count {"rule":%q} => {"count":%d}`, name, count))
			}
		}

		r.testCluster.end(r.handsOn(first, true), command.EndedFailed)
		wantItems(map[string]int{"page": 1, "any failure": 1, "success": 0})

		r.firesTask()
		successor := r.handsOn(r.id, true)
		wantItems(map[string]int{"success": 0})

		r.testCluster.end(successor, command.EndedCompleted)
		wantItems(map[string]int{"success": 1, "works again": 1, "items": 1})
	})
}

func TestAFailedSuccessorIsListedWithItsSchedule(t *testing.T) {
	withScheduledTask(t, func(r *byHand, first string) {
		successor := r.handsOn(first, true)
		r.testCluster.end(successor, command.EndedFailed)

		r.id = eventlog.RunOfItem(successor)
		r.tellAll(`
			run.list {"trigger":"t","status":"Failed"} => {"records":[{"id":"$r"}]}
			run.failures {} => {"failures":[{"run":"$r","triggers":[{"name":"t"}]}]}
			run.retry_many {"trigger":"t","dry_run":true} => {"matched":1}
			run.stats {"trigger":"t"} => {"failed":1}`)

		r.firesTask()
		r.testCluster.end(r.handsOn(r.id, true), command.EndedCompleted)
		r.tell(noFailures)
	})
}

func TestABackfillWaitsForTheSuccessorOfItsRun(t *testing.T) {
	for _, endsFirst := range []bool{false, true} {
		withScheduledTask(t, func(r *byHand, _ string) {
			r.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "KeyError"}})
			r.tell(`trigger.backfill {"id":"t","from":"2000-01-01","missing":true} => {"count":1}`)
			shortPause()

			r.look(func(st *projection.State) {
				for t := range st.Triggers {
					r.takes(t.Backfill.Run)
				}
			})
			r.claim()

			successor := r.sendsSuccessor(r.id, true)
			steps := []func(){
				func() { r.end(command.EndedCompleted, command.Reported{Result: jsontext.Value("null")}) },
				func() { r.testCluster.end(successor, command.EndedFailed) },
			}
			if endsFirst {
				slices.Reverse(steps)
			}

			steps[0]()
			r.tell(`trigger.get {"name":"t"} => {"backfill":{"ended":0}}`)
			steps[1]()
			r.tell(`trigger.get {"name":"t"} => {"backfill":{"ended":1,"failed":1}}`)
			r.tell(`run.count {"trigger":"t","status":"Failed"} => {"count":2}`)
		})
	}
}

func TestTheMemberOfAChordIsDoubtfulOnceItsDueTimeIsDone(t *testing.T) {
	withScheduledTask(t, func(r *byHand, first string) {
		const chord = "sci_chord0123456789abc"
		work := `{"_celery":{"properties":{"belfry_work":{"run":"` + first + `","decides":true,"succeeds":true}}}}`
		r.sends("item.create", chord, `{"id":"`+chord+`","name":"g","key":"g/chord","after":"0s","function":"mail","data":`+work+`}`, chord)
		r.end(command.EndedCompleted, command.Reported{Result: jsontext.Value("null")})

		time.Sleep(time.Second)
		r.testCluster.end(chord, command.EndedFailed)
		member := r.must("a", "item.create", "", `{"name":"m","after":"0s","function":"mail","data":{"_celery":{"headers":{"group":"g"}}}}`)
		r.testCluster.end(member, command.EndedFailed)

		r.id = eventlog.RunOfItem(member)
		r.tell(`run.retry_many {"trigger":"t","dry_run":true} => {"matched":1,"doubts":null}`)

		r.tell(`run.retry {"id":"` + first + `"} => conflict repeat`)
		r.testCluster.end(r.must("a", "run.retry", "", `{"id":"`+first+`","repeat":true}`), command.EndedCompleted)
		r.tell(`run.retry_many {"trigger":"t","dry_run":true} => {"matched":0}`)
		r.tell(`run.retry_many {"function":"mail","dry_run":true} => {"matched":0,"doubts":[{"run":"$r"}]}`)
	})
}
