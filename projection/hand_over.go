package projection

import (
	"iter"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

func (job *Job) handedOver(e *eventlog.Event, d *eventlog.HandedOver) {
	if d.Approval {
		if w := job.Waiting(); w != nil {
			job.progress().Wait = new(w.WithApprover(d.From, d.To)) // copies of the job share the old one
		}
		return
	}

	job.Runner = d.To
	job.Live.RunningUser = eventlog.UserID(d.To)
	job.Live.SetRevision = uint32(e.Revision)
	if d.CurrentUser != nil {
		job.run().FormerUser = d.CurrentUser
	}
	if d.InheritedUser != nil {
		job.Live.InheritedUser = d.InheritedUser
	}
}

// CurrentUser returns the user that the code of an open job gets, or nil. After a hand-over, that may be a deleted one.
func (s *State) CurrentUser(job *Job) *User {
	if u := job.keptUser(); u != nil {
		return &User{Meta: u.Meta, Fields: u.Fields}
	}
	return s.UserByRef(job.Live.Runner(), true)
}

func (job *Job) keptUser() *eventlog.FormerUser {
	if r := job.Live.Run; r != nil && r.FormerUser != nil {
		return r.FormerUser
	}
	return job.Live.InheritedUser
}

// DepartedUser returns the current_user of a job, open or ended, if that user has left with a hand-over. Otherwise it is nil.
// Each run that continues the job's work inherits this user. UserOrSuccessor says who is responsible for such a run.
func (s *State) DepartedUser(job *Job) *eventlog.FormerUser {
	if u := job.keptUser(); u != nil {
		return u
	}
	if u := s.UserByRef(job.Runner, true); u != nil {
		return u.asDeparted()
	}

	deletion := s.Deletion(eventlog.EntityUser, job.Runner)
	return s.versions.get(departedKey(job.Runner, deletion.Revision)).User
}

// asDeparted is nil unless the user's hand-over has begun.
func (u *User) asDeparted() *eventlog.FormerUser {
	if u.Successor == "" {
		return nil
	}
	return &eventlog.FormerUser{Meta: u.Meta, Fields: u.Fields}
}

// keepDeparted keeps the last version of a user for reruns. Unlike the Deletion, that row is pruned with the event. So it
// outlives the user's ended runs, and an erasure still removes the personal data.
func (s *State) keepDeparted(u *User, deleted *eventlog.Event) {
	s.versions.put(departedKey(u.ID, deleted.Revision), Version{Version: int(deleted.Revision), User: u.asDeparted()})
}

func departedKey(user string, revision uint64) string {
	return numberedKey(entityKey(eventlog.EntityUser, user), int(revision))
}

// IsActiveUser says that a user exists, and that no hand-over of their work has begun.
func (s *State) IsActiveUser(id string) bool {
	u := s.UserByRef(id, true)
	return u != nil && u.Successor == ""
}

// UserOrSuccessor returns the id of an active user. For another user, it returns the active user who has their work now, or "".
func (s *State) UserOrSuccessor(id string) string {
	var passed []string // only a damaged log has a cycle
	for !s.IsActiveUser(id) {
		if id == "" || slices.Contains(passed, id) {
			return ""
		}
		passed = append(passed, id)

		if u := s.UserByRef(id, true); u != nil {
			id = u.Successor
		} else {
			id = s.Deletion(eventlog.EntityUser, id).Successor
		}
	}
	return id
}

// UsersWithSuccessors lists the ids of the deleted users whose work an active user has now, in no order.
func (s *State) UsersWithSuccessors() (ids []string) {
	for key := range s.deleted.inMemory() {
		if id, isUser := strings.CutPrefix(key, entityKey(eventlog.EntityUser, "")); isUser && s.UserOrSuccessor(id) != "" {
			ids = append(ids, id)
		}
	}
	return ids
}

// IsOffboarded says that a single sign-on identity led to a user who was deleted with a hand-over.
func (s *State) IsOffboarded(identity string) bool {
	for key, d := range s.deleted.inMemory() {
		if d.Successor != "" && (strings.HasSuffix(key, "-"+identity) || slices.Contains(strings.Fields(d.Identities), identity)) {
			return true
		}
	}
	return false
}

// RecentJobsOf lists the ids of a user's open jobs that run or have just changed. A Snapshot has all others.
func (s *State) RecentJobsOf(user string) (ids []string) {
	for _, job := range s.jobsAmong(nil, func(job *Job) bool { return job.Runner == user && !job.Status.Final() }) {
		ids = append(ids, job.ID)
	}
	return ids
}

// Approval is an open wait that names its approvers.
type Approval struct {
	Job, Target string // ids
	By          string // the ids of the approvers, with spaces between them
	Since       eventlog.Time
}

func approvalRow(job *Job) indexRow {
	return indexRow{timeKey(prefixApproval, job.Progress().Since, job.ID), job.Target + " " + strings.Join(job.Waiting().By, " ")}
}

// Approvals visits the open waits that name their approvers, the oldest first.
func (v *Snapshot) Approvals() iter.Seq[Approval] {
	return func(yield func(Approval) bool) {
		for key, value := range scan(v.rows, prefixApproval, after(prefixApproval)) {
			place := parseTimeKey(key[len(prefixApproval):])
			target, by, _ := strings.Cut(string(value), " ")
			if !yield(Approval{Job: place.ID, Target: target, By: by, Since: place.Time}) {
				return
			}
		}
	}
}
