package service

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
)

func TestAFailedJobShowsItsLatestRerun(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		item := r.startBy("item.create", `{"name":"charge","function":"hello","after":"0s"}`)
		item.failForGood()
		first := r.job(eventlog.RunOfItem(item.id))
		first.tell(`run.get {"id":"$r"} => {"latest_rerun":null}`)

		second := first.rerun()
		second.tell(`item.list {} => {"records":[{"latest_rerun":{"run":"$r","status":"Queued"}}]}`)
		r.tell(`run.failures {} => {"failures":[{"count":1,"rerunning":1}]}`)

		second.claim()
		second.failForGood()
		r.tell(`run.failures {} => {"failures":[{"count":1,"rerunning":null}]}`)

		third := second.rerun()
		third.claim()
		third.succeed()

		const done = `{"status":"Failed","latest_rerun":{"run":"$r","status":"Completed"}}`
		r.addViewer()
		third.tellAll(`vera:run.get {"id":"` + first.id + `"} => ` + done + `
			item.get {"name":"charge"} => ` + done + `
			run.search {"text":"charge"} => {"records":[{"latest_rerun":null},` + done + `,` + done + `]}`)
	})
}

func TestARerunWithOtherDataDoesNotStandForItsSibling(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.failForGood()

		rerun := func(to string) *byHand {
			return r.startBy("run.retry", fmt.Sprintf(`{"id":%q,"repeat":true,"data":{"to":%q}}`, r.id, to))
		}
		ann := rerun("ann")
		ann.failForGood()
		rerun("bob").succeed()
		ann.tell(`run.get {"id":"$r"} => {"latest_rerun":null}`)

		rerun("ann").succeed()
		ann.tell(`run.get {"id":"$r"} => {"latest_rerun":{"status":"Completed"}}`)
	})
}

func TestAFailedCallShowsItsOutcomeInTheRerunOfItsCaller(t *testing.T) {
	for _, how := range []string{"restart", "keep_steps"} {
		t.Run(how, func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				failed := r.startCalls("charge", "ab", "ab")
				failed['a'].raises()
				failed['b'].raises()
				r.raises()

				rerun := r.job(r.must("b", "run.retry", "", fmt.Sprintf(`{"id":%q,%q:true}`, r.id, how)))
				failed['a'].tell(`run.get {"id":"$r"} => {"latest_rerun":null}`)

				again := rerun.startCalls("charge", "ab", "ab")
				again['a'].returns("1")
				again['b'].raises()
				again['a'].tell(`run.get {"id":"` + failed['a'].id + `"} => {"latest_rerun":{"run":"$r","status":"Completed"}}`)
				again['b'].tell(`run.get {"id":"` + failed['b'].id + `"} => {"latest_rerun":{"run":"$r","status":"Failed"}}`)
				again['b'].tell(`run.get {"id":"$r"} => {"latest_rerun":null}`)
				r.tell(`run.search {"text":"of=a","status":"Failed"} => {"records":[{"latest_rerun":{"status":"Completed"}}]}`)
			})
		})
	}
}

func TestTheIDOfAnItemStandsForItsRun(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		started := r.startBy("item.create", `{"name":"now","function":"hello","after":"0s"}`)
		started.tell(`run.get {"id":"$r"} => {"id":"` + eventlog.RunOfItem(started.id) + `"}`)

		started.failForGood()
		started.tell(`run.resolve {"id":"$r"} => {"resolved_by":"admin"}`)

		queued := r.job(r.must("b", "item.create", "", `{"name":"later","function":"hello","after":"1h"}`))
		_, refusal := r.ask("b", "run.get", "", fmt.Sprintf(`{"name":%q}`, queued.id))
		if !strings.Contains(fmt.Sprint(refusal), "has not begun: see item.get") {
			t.Errorf("run.get responds with %v", refusal)
		}

		queued.tell(`run.cancel {"id":"$r"} => {"status":"Canceled"}`)
		queued.tell(`item.get {"id":"$r"} => {"status":"Canceled"}`)
	})
}

func TestARunShowsWhoHasResolvedIt(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		earlier := r.failsAt(2, "kw['a']", "'a'")
		resolved := r.failsAt(2, "kw['a']", "'a'")
		later := r.failsAt(2, "kw['a']", "'a'")

		r.tellf(`run.resolve {"id":%q}`, resolved)
		r.tellf(`run.get {"id":%q} => {"resolved_by":"admin","resolved_date":"2000…"}`, earlier)
		r.tellf(`run.get {"id":%q} => {"resolved_by":null}`, later)

		r.tellf(`run.reopen {"id":%q}`, resolved)
		r.tellf(`run.get {"id":%q} => {"resolved_by":null}`, earlier)
	})
}

func TestTheRunOfAFailedChordIsNotRerunInVain(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tell(createMailTask)
		fail := func(group, errorType string) *byHand {
			item := r.startBy("item.create", fmt.Sprintf(`{"name":%q,"key":"%[1]s/chord","after":"0s","function":"mail","data":{"_celery":{}}}`, group))
			item.end(command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: errorType}})
			return r.job(eventlog.RunOfItem(item.id))
		}

		fail("lost", "ChordResultsLost").tellAll(`run.get {"id":"$r"} => {"chord":"lost"}
			run.failures {} => {"failures":[{"chord":"lost"}]}
			run.retry_many {"failure":"$r","dry_run":true} => {"matched":0,"note":"1 chord left out…"}`)

		member := r.startBy("item.create", `{"name":"m","after":"0s","function":"mail","data":{"_celery":{"id":"m","headers":{"group":"g","group_index":0}}}}`)
		member.failForGood()

		chord := fail("g", "ChordError").rerun()
		chord.claim()
		chord.end(command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: "ChordError"}})
		chord.tellAll(`run.get {"id":"$r"} => {"chord":"waits"}
			run.retry_many {"failure":"$r","dry_run":true} => {"matched":1,"note":"1 chord failed…"}
			run.resolve {"id":"` + eventlog.RunOfItem(member.id) + `"}
			run.retry_many {"failure":"$r","dry_run":true} => {"matched":0,"note":"1 chord left out…"}`)
	})
}
