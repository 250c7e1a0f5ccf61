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
}

// CurrentUser returns the user that the code of an open job gets, or nil. After a hand-over, that may be a deleted one.
func (s *State) CurrentUser(job *Job) *User {
	if r := job.Live.Run; r != nil && r.FormerUser != nil {
		return &User{Meta: r.FormerUser.Meta, Fields: r.FormerUser.Fields}
	}
	return s.UserByRef(job.Live.Runner(), true)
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
