package command

import (
	"bytes"
	"cmp"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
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
