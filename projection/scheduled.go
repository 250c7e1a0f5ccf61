package projection

import "github.com/belfryhq/belfry/eventlog"

// Scheduled is what a run must know of an item that it has scheduled. It lasts as long as the run, also if the item has
// ended with history. Else the next attempt would schedule the item again.
type Scheduled struct {
	Run         string        `json:"run"`
	Created     eventlog.Time `json:"created_date"`
	RunDateTime eventlog.Time `json:"run_date_time"`
}

// Scheduled is zero unless a run has scheduled the item.
func (s *State) Scheduled(item string) Scheduled {
	if s.Job(item) == nil && s.history.First.Seq == 0 {
		return Scheduled{} // it saves a read
	}
	return s.scheduled.get(item)
}

func (s *State) keepScheduled(e *eventlog.Event) {
	d, ok := e.Data.(*eventlog.ItemCreated)
	if !ok || d.ScheduledBy == "" || e.Cause != "" { // the item of a request is found by its request id, not by its name
		return
	}

	s.scheduled.put(e.Subject, Scheduled{d.ScheduledBy, e.Time, d.RunDateTime})

	if run := s.Run(d.ScheduledBy); !hasEnded(run) {
		s.jobs.edit(run.ID).addAnswer(eventlog.ScheduleAnswer{
			Step: eventlog.AnswerHash(d.ScheduledIn), Name: eventlog.AnswerHash(d.Name), Item: e.Subject, RunDateTime: d.RunDateTime,
		})
	}
}
