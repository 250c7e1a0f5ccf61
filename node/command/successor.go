package command

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// handedWork is the property of a Celery message that does the work of an earlier run: see valstorm/celery/_successors.py.
type handedWork struct {
	Run      string `json:"run"`      // the first run of that work
	Decides  bool   `json:"decides"`  // its end is that of the work, unless it has a successor too
	Succeeds bool   `json:"succeeds"` // its sender hands the work on to it
}

func handedWorkOf(data jsontext.Value) handedWork {
	var message struct {
		Envelope struct {
			Properties struct {
				Work handedWork `json:"belfry_work"`
			} `json:"properties"`
		} `json:"_celery"`
	}

	if bytes.Contains(data, []byte(`"belfry_work"`)) {
		_ = json.Unmarshal(data, &message) // other data continues no work
	}
	return message.Envelope.Properties.Work
}

// succession says which work an item continues that a run enqueues. A run can name only the work of its own user.
func succession(state *projection.State, sender *projection.Job, item *eventlog.ItemCreated) (s eventlog.Succession) {
	handed := handedWorkOf(item.Data)
	if handed == (handedWork{}) || !isTask(state, sender.Target) {
		return s
	}

	s.Succeeds = handed.Succeeds
	s.PartOf = partOf(state, sender, handed)

	first := state.JobOf(handed.Run)
	if first == nil || !handed.Decides || state.UserOrSuccessor(first.Runner) != state.UserOrSuccessor(sender.Runner) {
		return s
	}

	s.FirstRun = first.RunID()
	s.Work = state.Work(first).ID
	s.OtherUser = first.Live.OtherUser || sender.Live.OtherUser
	if !first.Backfill {
		s.FirstTrigger = cmp.Or(first.Trigger, first.SucceededTrigger())
	}
	return s
}

// partOf follows from the sender alone, so no data can join the work of another run.
func partOf(state *projection.State, sender *projection.Job, handed handedWork) *eventlog.PartOf {
	if sender.Live.PartOf != nil {
		part := *sender.Live.PartOf
		part.Decides = handed.Decides
		return &part
	}

	// During an upgrade, the earlier members of a chord may have no PartOf. A caller would then miss the body.
	sibling := state.Job(sender.Live.Successor)
	if !handed.Succeeds || sibling != nil && sibling.Live.PartOf == nil {
		return nil
	}
	return &eventlog.PartOf{Run: sender.RunID(), Trigger: sender.Trigger, CalledBy: sender.Live.CalledBy, Decides: handed.Decides}
}

// isContinuedByItem says that a successor or a redelivery continues the work of a run. It is then Repeated without a rerun.
func isContinuedByItem(state *projection.State, run *projection.Job) bool {
	next := state.JobOf(state.Work(run).Successor(run.RunID()).ID)
	return run.HandsOn || next != nil && next.Kind == projection.KindItem
}

// checkCallAgain says whether the rerun of a caller may start a call again that has handed its work on without success.
// It may after a cancel, if that repeats no finished step, and no completed link or member.
func checkCallAgain(state *projection.State, call *projection.Job) error {
	if len(state.OpenSuccessors(call)) > 0 || state.Work(call).Deciding().Status == work.Unfinished {
		return api.Errorf(api.IllegalTransition, "keep_steps",
			"a successor of %s still does the work of a call: wait until it has ended, or cancel it, then retry its caller", call.ID)
	}

	// That failure needs attention by itself, so its rerun would do the work a second time.
	if last := state.Run(state.Work(call).Deciding().ID); last != nil && last.Status == projection.Failed {
		return api.Errorf(api.IllegalTransition, "keep_steps",
			"the call %s has handed its work on, and %s has failed: rerun that run, then retry the caller", call.ID, last.RunID())
	}

	next := state.Job(call.Live.Successor)
	isOnlySuccessor := next != nil && !next.HandsOn && next.Live.Continues != ""
	if !isOnlySuccessor || samework.HasProgress(call) || samework.HasProgress(next) {
		return api.Errorf(api.IllegalTransition, "keep_steps",
			"%s and its successors have done a part of a call: rerun the canceled successor, or else that run, then retry its caller", call.ID)
	}
	return nil
}
