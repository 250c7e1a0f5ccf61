package service

import (
	"encoding/json/jsontext"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/setting"
)

// waitFor lets the run begin an attempt that ends in a wait for signals.
func (r *byHand) waitFor(step string, signals ...string) {
	r.t.Helper()
	r.claim()
	r.steps++
	r.end(command.EndedWaiting, command.Reported{Wait: command.WaitRequest{Name: step, Kind: eventlog.StepWaitFor, Signals: signals}})
}

func TestASignalForAStepAnswersNoOtherWait(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		const click = `run.signal {"id":"$r","name":"approved","step":"manager"}`
		r.tell(click + ` => illegal_transition step`)
		r.waitFor("manager", "approved")
		r.tell(`run.signal {"id":"$r","name":"declined","step":"manager"} => illegal_transition name`)
		r.tell(click + ` => {"steps":[{"signal":"approved"}]}`)
		r.tell(click + ` => illegal_transition step`)
		r.waitFor("finance", "approved")
		r.tell(click + ` => illegal_transition step`)
		r.tell(`run.get {"id":"$r"} => {"waiting":{"step":"finance"},"signals":null}`)
	})
}

// withKey replaces the run by one with a key, and begins its first attempt.
func (r *byHand) withKey(key string) {
	r.t.Helper()
	r.id = r.must("a", "function.run", "", `{"id":"hello","key":"`+key+`"}`)
	r.claim()
}

// schedule lets the open attempt schedule an item, and returns that.
func (r *byHand) schedule(key string) *byHand {
	r.t.Helper()
	attempt := command.RunningAttempt{Run: r.id, Attempt: r.attempt, Executor: "x1", Incarnation: "i1"}
	c, err := command.NewScheduleItem(bySystem().Now, attempt, command.ItemRequest{Name: "next " + key, After: "0s", Key: key, Again: r.again, Function: []byte(`"hello"`), Data: []byte("{}")})
	if err == nil {
		err = r.do(c)
	}
	if err != nil {
		r.t.Fatal(err)
	}
	return &byHand{testCluster: r.testCluster, id: r.must("a", "item.get", "", `{"name":"next `+key+`"}`)}
}

func TestKeptSignalsGoToTheSuccessor(t *testing.T) {
	for name, end := range map[string]func(*byHand){
		"the run completes": func(r *byHand) { r.end(command.EndedCompleted, command.Reported{Result: jsontext.Value("1")}) },
		"the run fails": func(r *byHand) {
			r.end(command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: "E"}})
		},
		"the run is canceled in a wait": func(r *byHand) {
			r.sleep()
			r.tell(`run.cancel {"id":"$r"} => {"status":"Canceled"}`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				r.must("a", "user.create", "", `{"id":"bob"}`)
				r.withKey("k")
				other, next := r.schedule("other"), r.schedule("k")
				next.waitFor("w", "done")
				for _, data := range []string{"1", "2"} {
					r.tell(`bob:run.signal {"key":"k","name":"done","data":` + data + `} => {"id":"$r"}`)
				}
				sent := bySystem().Now.Std().Format(eventlog.TimeLayout)
				time.Sleep(time.Second)
				end(r)
				r.tell(`run.get {"key":"k"} => {"key":"k~2","signals":["done"],"steps":[{"result":{"name":"done","data":1,"user":"bob","time":"` + sent + `"}}]}`)
				other.tell(`item.get {"id":"$r"} => {"revision":1}`)
			})
		})
	}
}

func TestARunEndsWithMoreSignalsThanFitItsCommit(t *testing.T) {
	setting.Long(t)
	withRunByHand(t, func(r *byHand) {
		r.withKey("k")
		next := r.schedule("k")
		for n := range api.KeptSignalsMax {
			by := command.By{User: api.Admin, Now: bySystem().Now, CauseIndex: -1}
			if err := r.do(command.SignalRun{By: by, Request: api.Signal{ID: r.id, Name: "s", Data: fmt.Append(nil, n)}}); err != nil {
				t.Fatal(err)
			}
		}
		r.end(command.EndedCompleted, command.Reported{Result: jsontext.Value(`"` + strings.Repeat("x", 200_000) + `"`)})
		next.waitFor("w", "s")
		r.tell(`run.get {"key":"k"} => {"key":"k~2","steps":[{"result":{"data":0}}]}`)
	})
}

func TestSpacesAroundTheNameOfASignalMeanNothing(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tell(`run.signal {"id":"$r","name":"  "} => invalid name`)
		r.tell(`run.signal {"id":"$r","name":" early "} => {"signals":["early"]}`)
		r.waitFor("1", "early ")
		r.waitFor("2", "replied")
		r.tell(`run.signal {"id":"$r","name":" replied "} => {"waiting":null}`)
		for n, name := range []string{" replied ", "replied"} { // the wait is stored as earlier releases store it
			r.waitFor(fmt.Sprint(3+n), " replied ")
			r.tell(`run.signal {"id":"$r","name":"` + name + `"} => {"waiting":null}`)
		}
		r.tell(`run.get {"id":"$r"} => {"signals":null,"steps":[{"signal":"early"},{"signal":"replied"},{"signal":" replied "},{"signal":" replied "}]}`)
	})
}

func TestAnAutomationIsStoredWithoutSpacesAroundItsSignals(t *testing.T) {
	tell(t, map[string]story{"in a create and an update": `
		automation.create {"name":"a","steps":[{"name":"w","wait":{"signal":[" replied "]}}]} => {"steps":[{"wait":{"signal":["replied"]}}]}
		automation.update {"id":"a","steps":[{"name":"w","wait":{"signal":["replied "]}}]} => ={"revision":1}
		automation.update {"id":"a","steps":[{"name":"w","wait":{"signal":[" "]}}]} => invalid steps.0.wait.signal`})
}
