package check

import (
	"cmp"
	"encoding/json"
	"slices"
)

// handedOver judges U3 of a job: it leaves the user who has it.
func (j *jobs) handedOver(l *Job, e *Event) {
	d := &e.Data
	if !d.Approval {
		if l.runner != d.From {
			j.findings.fail("U3", e.place(), "%s %s is handed over from %s at %d, and runs as %s", l.Kind, l.ID, d.From, e.Seq, l.runner)
		}
		j.judgeKeptUser(l, l, e)
		l.runner = d.To
		return
	}

	w := l.made().wait
	if w == nil || !slices.Contains(w.By, d.From) {
		j.findings.fail("U3", e.place(), "an approval of %s %s is handed over at %d, and no wait names %s", l.Kind, l.ID, e.Seq, d.From)
		return
	}

	others := slices.DeleteFunc(slices.Clone(w.By), func(user string) bool { return user == d.From })
	w.By = append(others, d.To)
	j.steps.touched = append(j.steps.touched, l)
}

// userEvent judges U3 of a user: after the start of a hand-over they get no token, and their deletion leaves no open job.
func (j *jobs) userEvent(e *Event) {
	switch user := e.Subject; {
	case e.verb == "hand_over_started":
		j.successors[user] = e.Data.To
	case e.verb == "created":
		delete(j.successors, user)
	case j.successors[user] == "":
	case e.verb == "token_created":
		j.findings.fail("U3", e.place(), "user %s gets a token at %d, after their hand-over has begun", user, e.Seq)
	case e.verb == "deleted":
		for _, l := range j.all {
			if l.runner == user && !l.ended() {
				j.findings.fail("U3", e.place(), "user %s is deleted at %d, and %s %s was not handed over", user, e.Seq, l.Kind, l.ID)
			}
		}
	}
}

// userRestated notes a hand-over that began before the log.
func (j *jobs) userRestated(user string, state []byte) {
	var stated struct {
		Successor string `json:"successor"`
	}
	_ = json.Unmarshal(state, &stated) // statements reports an unreadable one

	if stated.Successor != "" {
		j.successors[user] = stated.Successor
	}
}

// keptUser is the record of a departed user that a run keeps.
type keptUser struct {
	ID string `json:"id"`
}

// judgeKeptUser judges U3 of a job that keeps a departed user: the work that it continues had that user. Earlier releases
// pass no user on, so a missing one is no violation.
func (j *jobs) judgeKeptUser(l, continued *Job, e *Event) {
	user := cmp.Or(e.Data.InheritedUser.ID, e.Data.CurrentUser.ID)
	if user == "" {
		return
	}

	if user != continued.keptUser && user != continued.runner {
		j.findings.fail("U3", e.place(), "%s %s keeps the user %s at %d, who has not begun the work of %s", l.Kind, l.ID, user, e.Seq, continued.ID)
	}
	l.keptUser = user
}
