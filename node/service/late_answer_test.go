package service

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// afterAdasAnswer lets the run wait for ada, bob and eve, who have the role none. Ada has just answered.
func afterAdasAnswer(t *testing.T, test func(*byHand)) {
	withApprovers(t, func(r *byHand) {
		r.must("a", "user.create", "", `{"id":"eve"}`)
		for _, user := range []string{"ada", "bob", "eve"} {
			r.must("a", "user.set_role", "", `{"id":"`+user+`","role":"none"}`)
		}

		r.waitForUsers("first", "ada", "bob", "eve")
		r.tell(`ada:run.signal {"id":"$r","name":"yes","step":"first"} => {"id":"$r"}`)
		test(r)
	})
}

// tellDuring sends a request, and does something while it is under way.
func (r *byHand) tellDuring(line string, meanwhile func()) {
	r.t.Helper()
	done := make(chan struct{})
	go func() {
		defer close(done)
		r.tell(line)
	}()

	time.Sleep(1200 * time.Millisecond) // a forwarded request is sent twice in this time
	meanwhile()
	<-done
}

const bobsAnswer = `bob:run.signal {"id":"$r","name":"yes","step":"first"}`

func TestTwoApproversMayAnswerAtOnce(t *testing.T) {
	for next, answer := range map[string]string{"first#2": bobsAnswer, "second": `bob:run.signal {"id":"$r","name":"yes"}`} {
		t.Run(next, func(t *testing.T) {
			afterAdasAnswer(t, func(r *byHand) {
				r.tellDuring(answer+` => {"id":"$r"}`, func() { r.waitForUsers(next, "eve", "bob") })

				r.tell(`run.get {"id":"$r"} => {"signals":null,"steps":[{"result":{"user":"ada"}},{"name":"` + next + `","result":{"user":"bob"}}]}`)
			})
		})
	}
}

func TestThreeApproversMayAnswerAtOnce(t *testing.T) {
	afterAdasAnswer(t, func(r *byHand) {
		var answers sync.WaitGroup
		for _, user := range []string{"bob", "eve"} {
			answers.Go(func() { r.tell(user + `:run.signal {"id":"$r","name":"yes","step":"first"} => {"id":"$r"}`) })
		}

		time.Sleep(100 * time.Millisecond)
		r.waitForUsers("first#2", "bob", "eve")
		time.Sleep(100 * time.Millisecond)

		left := "bob"
		if run, _, _ := r.nodes["a"].Ask(r.t.Context(), "run.get", api.Admin, "", []byte(`{"id":"`+r.id+`"}`)); strings.Contains(string(run), `"user":"bob"`) {
			left = "eve"
		}
		r.waitForUsers("first#3", left)
		answers.Wait()

		r.tell(`run.get {"id":"$r"} => {"waiting":null,"steps":[{},{},{"result":{"user":"` + left + `"}}]}`)
	})
}

func TestEachApproverOfASeriesCountsOnce(t *testing.T) {
	afterAdasAnswer(t, func(r *byHand) {
		r.waitForUsers("first#2", "bob", "eve")
		r.tell(`ada:run.signal {"id":"$r","name":"yes","step":"first"} => forbidden`)
		r.tell(bobsAnswer + ` => {"id":"$r"}`)

		r.waitForUsers("first#3", "eve")
		r.tell(bobsAnswer + ` => forbidden`)
		r.tell(`eve:run.signal {"id":"$r","name":"yes","step":"other"} => illegal_transition step`)
		r.tell(`eve:run.signal {"id":"$r","name":"yes","step":"first"} => {"id":"$r"}`)

		r.tell(`run.get {"id":"$r"} => {"steps":[{"result":{"user":"ada"}},{"result":{"user":"bob"}},{"result":{"user":"eve"}}]}`)
	})
}

func TestANumberInANameMakesAnotherQuestion(t *testing.T) {
	withApprovers(t, func(r *byHand) {
		r.waitForUsers("invoice #101", "ada", "bob")
		r.tell(`ada:run.signal {"id":"$r","name":"yes","step":"invoice #101"} => {"id":"$r"}`)

		r.waitForUsers("invoice #102", "bob")
		r.tell(`bob:run.signal {"id":"$r","name":"yes","step":"invoice #101"} => illegal_transition step`)
	})
}

func TestALateAnswerEndsNoOtherRequest(t *testing.T) {
	for name, next := range map[string]func(*byHand){
		"the same users are asked again": func(r *byHand) { r.waitForUsers("first#2", "ada", "bob", "eve") },
		"other users are asked":          func(r *byHand) { r.waitForUsers("first#2", "bob") },
		"the question has another name":  func(r *byHand) { r.waitForUsers("pay", "bob", "eve") },
		"any user may answer":            func(r *byHand) { r.waitFor("first#2", "yes") },
		"the run is slow":                func(*byHand) {},
		"other signals are awaited": func(r *byHand) {
			r.claim()
			wait := command.WaitRequest{Name: "first#2", Kind: eventlog.StepWaitFor, Signals: []string{"yes", "later"}, By: []string{"bob", "eve"}}
			r.end(command.EndedWaiting, command.Reported{Wait: wait})
		},
		"a step comes between": func(r *byHand) {
			r.claim()
			_ = r.store(1)
			wait := command.WaitRequest{Name: "first#2", Kind: eventlog.StepWaitFor, Signals: []string{"yes"}, By: []string{"bob", "eve"}}
			r.end(command.EndedWaiting, command.Reported{Wait: wait})
		},
	} {
		t.Run(name, func(t *testing.T) {
			afterAdasAnswer(t, func(r *byHand) {
				done := make(chan error)
				go func() {
					_, _, err := r.nodes["b"].Ask(r.t.Context(), "run.signal", "bob", "once", []byte(`{"id":"`+r.id+`","name":"yes","step":"first"}`))
					done <- err
				}()

				time.Sleep(time.Second)
				next(r)

				if err := <-done; !api.Is(err, api.Forbidden) && !api.Is(err, api.IllegalTransition) {
					t.Errorf("the answer got %v, want a refusal", err)
				}
				r.tell(`run.get {"id":"$r"} => {"signals":null}`)
			})
		})
	}
}
