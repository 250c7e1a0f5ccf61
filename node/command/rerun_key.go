package command

import (
	"cmp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/projection"
)

// queuedRerunsMax bounds the reruns in the queue of one key. The rest of the queue is for messages, which a full queue drops.
const queuedRerunsMax = api.RuleCancelsMax / 2

// inheritCaller gives the rerun of a called run the caller of that run, and the key of the topmost caller.
func inheritCaller(state *projection.State, rerun *eventlog.RunCreated) {
	of := state.Run(rerun.RetryOf)
	rerun.FirstCaller = samework.In(state).Caller(of)
	if rerun.FirstCaller == "" {
		return
	}

	if top := state.TopKey(of); top.Key != "" {
		rerun.CallerKey = &top
	}
}

// rerunFollows says that the rerun of a job, which may be nil, waits for the other jobs of its key.
func rerunFollows(state *projection.State, of *projection.Job) bool {
	return of != nil && of.Live.Key != "" && (of.Follows || state.HasFollower(projection.FamilyOf(of.Live.Key)))
}

// keyOfRerun returns the key that a rerun gets, which is free. With one_at_a_time or Follows, that key puts it at the end of
// the queue.
func keyOfRerun(state *projection.State, rerun *eventlog.RunCreated) (string, error) {
	key := projection.FamilyOf(cmp.Or(rerun.Key, rerun.FirstKey))
	top := cmp.Or(rerun.CallerKey, &eventlog.RuleKey{Key: key, Rule: string(rerun.Rule)})

	open := state.KeyedJobs(top.Key)
	if rerun.Follows || state.JoinsQueue(top.Key, top.Rule) {
		return numbered(top.Key, open), checkRoom(roomForReruns(open))
	}

	// Signals come by key. The first run may have failed before its steps.
	takesSignals := rerun.Key != "" || state.UsesSteps(rerun.Function.ID+rerun.Automation.ID)
	if !takesSignals || len(open) > 0 {
		return "", nil
	}
	return key, nil
}

func roomForReruns(queue []projection.KeyedJob) int {
	room := queuedRerunsMax
	for _, job := range queue {
		if job.Rerun {
			room--
		}
	}
	return min(room, api.RuleCancelsMax-len(queue))
}

func checkRoom(room int) error {
	return must(room > 0, api.TooLarge, "",
		"the queue of the run's key is full, with %d runs or %d reruns: retry it when some have ended", api.RuleCancelsMax, queuedRerunsMax)
}

// RerunRoom has the room that is left for a bulk rerun in the queue of each key. It ignores room that becomes free during the
// request. Otherwise a later rerun would take that room, and overtake those that were refused.
type RerunRoom map[string]int

// Reserve takes the room for the rerun of a job, or returns an error if the queue of its key is full.
func (r RerunRoom) Reserve(state *projection.State, of *projection.Job) error {
	top := state.TopKey(of)
	room, known := r[top.Key]
	if !known {
		if !state.JoinsQueue(top.Key, top.Rule) && !rerunFollows(state, of) {
			return nil
		}
		room = roomForReruns(state.KeyedJobs(top.Key))
	}

	r[top.Key] = room - 1
	return checkRoom(room)
}
