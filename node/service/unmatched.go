package service

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// unmatched counts the messages on which no rule has acted. The log does not have them, so only the leader knows them.
type unmatched struct {
	mu       sync.Mutex
	subjects []api.UnmatchedSubject // the latest first, at most api.UnmatchedMax
}

func (u *unmatched) count(subject string, at eventlog.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	one := api.UnmatchedSubject{Subject: subject, Count: 1, Last: at}
	if n := slices.IndexFunc(u.subjects, func(s api.UnmatchedSubject) bool { return s.Subject == subject }); n >= 0 {
		one.Count += u.subjects[n].Count
		u.subjects = slices.Delete(u.subjects, n, n+1)
	}
	u.subjects = slices.Insert(u.subjects[:min(len(u.subjects), api.UnmatchedMax-1)], 0, one)
}

func (u *unmatched) since(oldest eventlog.Time) []api.UnmatchedSubject {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(u.subjects), func(s api.UnmatchedSubject) bool { return s.Last < oldest })
}

// countUnmatched counts the messages of one request on which no rule has acted.
func (h *messages) countUnmatched(all []command.SendMessage) {
	lastMatches := map[string]uint64{} // by subject
	for _, c := range all {
		subject := c.Message.Subject
		h.unmatched.count(subject, c.Now)
		if c.Hook == nil {
			continue
		}

		if _, known := lastMatches[subject]; !known {
			_ = h.scheduler.Look(func(st *projection.State) { lastMatches[subject] = st.LostHookMatch(c.Hook, subject) }) // after a defect, the node stops
		}
		if seq := lastMatches[subject]; seq != 0 {
			h.losses.AddUnmatched(c.Hook.ID, c.ID, subject, seq)
		}
	}
}

func (h *messages) listUnmatched(ctx context.Context, r *request, _ api.UnmatchedInput) (any, error) {
	if err := h.scheduler.CheckLeader(); err != nil {
		return nil, err
	}
	var rules []*projection.Rule
	var first projection.Mark
	if err := h.reader.Read(ctx, r.caller(), func(st *projection.State) { rules, first = st.Rules(), st.History().First }); err != nil {
		return nil, err
	}
	oldest := eventlog.TimeOf(time.Now().Add(-api.UnmatchedFor))
	if first.Seq != 0 { // a subject may be what an erasure was for
		oldest = max(oldest, first.Time)
	}
	subjects := h.unmatched.since(oldest)
	for n, s := range subjects {
		if at := slices.IndexFunc(rules, func(r *projection.Rule) bool { return r.Subscribes(s.Subject) }); at >= 0 {
			subjects[n].Rule = eventlog.Ref{ID: rules[at].ID, Name: rules[at].Name}
		}
	}
	return api.Unmatched{Subjects: subjects}, nil
}
