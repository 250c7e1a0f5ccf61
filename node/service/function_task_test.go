package service

import (
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

func (r *byHand) startsTask() {
	r.id = r.must("a", "function.run", "", `{"id":"order"}`)
}

func (r *byHand) appliesHash(hash, want string) {
	r.t.Helper()
	r.tell(fmt.Sprintf(`function.update {"id":"order","task":{"name":"order","hash":%q}} => %s`, hash, want))
}

func TestAChangedTaskNamesTheRunsThatReplay(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tell(`function.create {"name":"order","task":{"name":"order"}}`)
		r.startsTask() // it has no steps
		r.startsTask()
		r.claim()
		r.sleep()

		r.appliesHash("a", `{"version":2,"note":null}`)
		r.appliesHash("b", `{"version":3,"note":"1 waiting or running run replays its steps in the new code: `+r.id+`…"}`)
		r.tell(`function.update {"id":"order","timeout":"9s"} => {"version":3,"note":null}`)
		r.look(func(st *projection.State) {
			if f := st.EffectiveFunction(st.Run(r.id)); f.Task.Hash != "b" || f.Timeout.String() != "9s" {
				t.Errorf("the waiting run continues with %+v", f.FunctionSpec)
			}
		})

		r.id = r.must("a", "item.create", "", `{"name":"a","after":"0s","function":"order"}`)
		r.attempt = 0
		r.version = 3
		r.claim()
		r.sleep()
		r.appliesHash("c", `{"note":"2 waiting or running runs…"}`)
		r.appliesHash("", `{"note":null}`)
	})
}

func TestOnlyChangedCodeEndsTheSnoozeOfATask(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tell(`function.create {"name":"order","task":{"name":"order"}}`)
		r.startsTask()
		r.claim()
		r.end(command.EndedFailed, command.Reported{Snooze: command.SnoozeGroup, RetryAfterMS: 3_600_000})

		var due eventlog.Time
		r.look(func(st *projection.State) { due = st.Run(r.id).Live.Due })

		for _, hash := range []string{"first", "", "first", "changed"} {
			r.appliesHash(hash, `{"note":null}`)
			r.look(func(st *projection.State) {
				job := st.Run(r.id)
				if ended := st.Gate(job.Target, nil, due-1).Snoozed == 0; ended != (hash == "changed") {
					t.Errorf("hash %q: the snooze has ended: %v", hash, ended)
				}
				if job.Live.Due != due { // as for the countdown of a Celery retry
					t.Errorf("hash %q: the run that snoozed is due at %v, want %v", hash, job.Live.Due, due)
				}
			})
		}
	})
}
