package query

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// strandedWaits are the waits of one function or automation for the same approvers, none of whom can answer.
type strandedWaits struct {
	oldest projection.Approval
	count  int
}

// findStranded lists the approvals that no user can answer, and the hand-overs that were interrupted.
func (s *survey) findStranded(ctx context.Context) error {
	var users userSet
	if err := s.reader.scheduler.Look(func(st *projection.State) { users = usersOf(st) }); err != nil {
		return err
	}

	for _, u := range users {
		if u.Successor != "" && u.ModifiedDate <= s.overdue {
			s.found = append(s.found, api.Attention{
				Kind: api.AttentionStranded, Reason: "hand_over_unfinished", User: u.ID, Count: 1, Since: u.ModifiedDate,
				Message: fmt.Sprintf("the hand-over from %s to %s has not finished, so some work may still run as %[1]s; repeat it", u.ID, u.Successor),
				Remedy:  "belfry user delete " + u.ID + " --hand-over-to " + u.Successor,
			})
		}
	}

	var all []*strandedWaits
	if err := s.scan(ctx, func(v *snapshot) { all = v.strandedWaits(users) }); err != nil {
		return err
	}
	return inPortions(ctx, s, all, s.addStranded)
}

func (v *snapshot) strandedWaits(users userSet) []*strandedWaits {
	groups := map[[2]string]*strandedWaits{}
	for approval := range v.Approvals() {
		if v.isLate() {
			break
		}
		if slices.ContainsFunc(strings.Fields(approval.By), users.isActive) {
			continue
		}

		key := [2]string{approval.Target, approval.By}
		if groups[key] == nil {
			groups[key] = &strandedWaits{oldest: approval}
		}
		groups[key].count++
	}
	return slices.Collect(maps.Values(groups))
}

func (s *survey) addStranded(p *present, waits *strandedWaits) {
	oldest := waits.oldest
	named := strings.Fields(oldest.By)
	a := api.Attention{Kind: api.AttentionStranded, Count: waits.count, Since: oldest.Since, BlockedBy: oldest.Job}
	a.Function, a.Automation = record.Target(p.state, oldest.Target)

	deleted := slices.IndexFunc(named, func(id string) bool { return p.state.Deletion(eventlog.EntityUser, id).Seq != 0 })
	switch {
	case slices.ContainsFunc(named, func(id string) bool { return p.state.UserByRef(id, true) != nil }):
		return // a hand-over is under way
	case deleted >= 0:
		a.Reason = "approver_deleted"
		a.User = named[deleted]
		a.Message = fmt.Sprintf("no user can approve %s, because %s was deleted; name a successor who has not answered in the same run", plural(a.Count, "run"), a.User)
		a.Remedy = "belfry user delete " + a.User + " --hand-over-to USER"
	case oldest.Since <= s.overdue: // an application may create the user just after the run
		a.Reason = "approver_unknown"
		a.Message = fmt.Sprintf("no user can approve %s, because there is no user %s; fix the name and cancel the runs, or create the user", plural(a.Count, "run"), named[0])
		a.Remedy = fmt.Sprintf("belfry user create --id %s --role none", named[0])
	default:
		return
	}

	s.found = append(s.found, a)
}
