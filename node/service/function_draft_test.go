package service

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/memlog"
)

const draftOfHello = `{"id":"hello","code":"unsaved"}`

func TestADraftNeedsTheRightToSaveTheCode(t *testing.T) {
	withRunByHand(t, func(r *byHand) { // the open run is the admin's
		r.addRoles()
		for _, user := range []string{"viewer", "sender", "editor"} {
			for _, verb := range []string{"function.update", "function.run_draft"} {
				if _, err := r.askAs(user, "b", verb, draftOfHello); !api.Is(err, api.Forbidden) {
					t.Errorf("%s as %s: got %v, want forbidden", verb, user, err)
				}
			}
		}

		r.must("a", "run.cancel", "", `{"id":"`+r.id+`"}`)
		run, err := r.askRun("editor", "b", "function.run_draft", "", draftOfHello)
		if err != nil || !run.Draft || run.RunningUser.ID != "editor" {
			t.Errorf("got %+v and %v, want a draft that runs as the editor", run, err)
		}
	})
}

func TestABadOrDuplicateDraftStoresNothing(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		first := r.must("a", "function.run_draft", "once", draftOfHello)
		before := r.lastSeq()
		if again := r.must("b", "function.run_draft", "once", draftOfHello); again != first {
			t.Errorf("the duplicate has the run %s, want %s", again, first)
		}

		large := strings.Repeat("x", 250_000)
		for body, want := range map[string]api.Code{
			`{"id":"hello"}`:                                                     api.Invalid,
			`{"code":"x"}`:                                                       api.Invalid,
			`{"id":"other","code":"x"}`:                                          api.NotFound,
			`{"id":"hello","code":"x","data":[]}`:                                api.Invalid,
			`{"id":"hello","code":"x","files":{"../a.py":""}}`:                   api.Invalid,
			`{"id":"hello","code":"` + large + large + `"}`:                      api.TooLarge,
			`{"id":"hello","code":"` + large + `","data":{"a":"` + large + `"}}`: api.TooLarge,
		} {
			if _, err := r.ask("a", "function.run_draft", "", body); !api.Is(err, want) {
				t.Errorf("%.60s: got %v, want %s", body, err, want)
			}
		}
		if r.lastSeq() != before {
			t.Error("a request has stored events")
		}
	})
}

func TestAFailedDraftLeadsToNoOtherWork(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.must("a", "function.update", "", `{"id":"hello","retry":{"max_attempts":5}}`)
		r.must("a", "rule.create", "", `{"name":"alarm","subject":"belfry.feed.run.*.failed","function":"hello"}`)

		r.id = r.must("a", "function.run_draft", "", draftOfHello)
		r.claim()
		r.sleep() // so that the log verifier sees a draft's step
		r.claim()
		r.end(command.EndedFailed, command.Reported{})

		r.wantPart("a", "run.get", `{"id":"`+r.id+`"}`, `"status":"Failed"`)
		r.wantPart("a", "item.count", `{}`, `"count":0`)
		r.wantPart("a", "run.count", `{"unresolved":true}`, `"count":0`)
		r.wantPart("a", "run.retry_many", `{"status":"Failed"}`, `"matched":0`)
		r.wantRefusal("run.retry", `{"id":"`+r.id+`"}`, api.IllegalTransition, "", "function.run_draft")

		retried := &byHand{testCluster: r.testCluster, id: r.must("a", "function.run_draft", "", `{"id":"hello","code":"x","with_retries":true}`)}
		retried.claim()
		retried.end(command.EndedFailed, command.Reported{})
		r.wantPart("a", "run.get", `{"id":"`+retried.id+`"}`, `"retry_at"`)
	})
}

func TestAWaitingDraftSurvivesRetention(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.id = r.must("a", "function.run_draft", "", draftOfHello)
		r.claim()
		r.sleep()
		r.mark()
		r.cut()

		r.start("c", memlog.Faults{}) // it has only the pruned log
		r.claim()
		r.end(command.EndedFailed, command.Reported{})
		r.wantPart("c", "run.get", `{"id":"`+r.id+`","strong":true}`, `"draft":true`)
	})
}
