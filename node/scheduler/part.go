package scheduler

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// Do decides a request, and returns when its events are stored. A refusal depends on the state, so
// it waits until the open commits are stored.
//
// A request with more work than one turn takes is decided in parts, and other requests come in between. Each part begins
// when the one before is stored, so a failover leaves a beginning of the request in the log.
//
// The error concerns all commands. If it is unavailable, nothing is stored. If it is timeout, the
// outcome is unknown. If another node decides, the error is unavailable and names it as the Owner.
func (s *Scheduler) Do(ctx context.Context, r Request) (Answer, error) {
	var all Answer
	for left := r.Commands; ; {
		r.Commands = left[:s.requests.prepare(r, left)]
		part, err := s.requests.doPart(ctx, r)
		if err != nil && all.Stores() {
			return Answer{}, api.Errorf(api.Timeout, "", "only the beginning of the request is known to be stored: repeat it with the same id, and it continues")
		}
		if err != nil || part.Repeated != nil { // a repetition of the request may have gone on with it meanwhile
			return part, err
		}
		all.Results, all.Open.open = append(all.Results, part.Results...), append(all.Open.open, part.Open.open...)
		all.Known = part.Known

		left = left[len(part.Results):]
		if len(left) == 0 || part.stopped || !r.Until.IsZero() && time.Now().After(r.Until) {
			return all, nil
		}
		r.Election = part.leader.Seq
		r.Known = part.Known
	}
}

// prepare evaluates the expressions of rules for the first messages among some commands. That happens outside of the loop,
// so it delays no other caller. It returns how many commands make the next part.
func (q *requests) prepare(r Request, commands []command.Command) (count int) {
	var rules []*projection.Rule
	if len(commands) > 0 && isMessage(commands[0]) {
		_, _ = q.decider.look(func(st *projection.State) { // the loop meets a defect again, and reports it
			if q.decider.decides() && (!r.Once || unlessKnown(st.Request(commands[0].RequestID()), r.Known) == nil) {
				rules = st.Rules()
			}
		})
	}
	if len(rules) == 0 {
		return len(commands)
	}
	for steps := 0; count < len(commands) && steps < turnStepsMax; count++ {
		if m, is := commands[count].(command.SendMessage); is {
			steps += m.Prepare(rules)
		}
	}
	return count
}

func isMessage(c command.Command) bool {
	_, is := c.(command.SendMessage)
	return is
}

// doPart decides as many commands as one turn takes, and at least one.
func (q *requests) doPart(ctx context.Context, r Request) (Answer, error) {
	var answer Answer
	var failed error
	if err := q.loop.run(ctx, func() { answer, failed = q.decide(r) }); err != nil {
		return Answer{}, q.apiError(err)
	}
	if failed == nil {
		failed = q.waitStored(ctx, answer.Open)
	}
	if failed == nil && !answer.Stores() {
		failed = q.confirm(ctx, answer.leader)
	}
	return answer, failed
}
