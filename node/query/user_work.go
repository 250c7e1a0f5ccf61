package query

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// examinedApprovalsMax is how many waits a preview checks against the successor. Each check reads the steps of a run.
const examinedApprovalsMax = 2000

// UserWork is what a hand-over has to move.
type UserWork struct {
	Summary api.UserWork
	Records []api.UserRecord
	Jobs    []string // the ids of at most foundMax open items and runs
	Waits   []string // the ids of the jobs for which the user is the last approver
}

// UserWork finds what depends on a user, who may be deleted.
func (rd *Reader) UserWork(ctx context.Context, by Caller, in api.UserDelete) (*UserWork, error) {
	w := new(UserWork)
	var users userSet
	var code []projection.Record
	err := rd.Read(ctx, by, func(st *projection.State) {
		w.Records = recordsOf(st, in.ID)
		users = usersOf(st)
		code = slices.Concat(st.Records(eventlog.EntityFunction), st.Records(eventlog.EntityAutomation))
	})
	if err != nil {
		return nil, err
	}

	err = rd.query(ctx, by, func(v *snapshot) {
		w.findJobs(v, in.ID)
		w.findWaits(v, in.ID, users)
	})
	if err != nil {
		return nil, err
	}

	w.Summary.StrandedApprovals, err = rd.countStranded(w.Waits, in.HandOverTo)
	w.Summary.Approvals = len(w.Waits) - w.Summary.StrandedApprovals
	w.summarizeRecords()
	w.findTokens(users, in.ID)
	w.addWarnings(in, users, code)
	return w, err
}

// userSet has all users by their ids. Records never change, so it needs no lock.
type userSet map[string]*projection.User

func usersOf(st *projection.State) userSet {
	users := userSet{}
	for _, r := range st.Records(eventlog.EntityUser) {
		users[r.Header().ID] = r.(*projection.User)
	}
	return users
}

func (users userSet) isActive(id string) bool { return users[id] != nil && users[id].Successor == "" }

func recordsOf(st *projection.State, user string) (all []api.UserRecord) {
	add := func(entity eventlog.Entity, m *eventlog.Meta, applied *api.Applied) {
		r := api.UserRecord{Entity: entity, ID: m.ID, Name: m.Name}
		if applied != nil {
			r.File = applied.File
		}
		all = append(all, r)
	}

	for _, r := range st.Records(eventlog.EntityHook) {
		if string(r.(*projection.Hook).Spec.Sender) == user {
			add(eventlog.EntityHook, r.Header(), nil)
		}
	}

	for _, r := range st.Rules() {
		if r.Runner() == user {
			add(eventlog.EntityRule, r.Header(), r.Applied)
		}
	}

	st.Triggers(func(t *projection.Trigger) bool {
		if t.Runner() == user {
			add(eventlog.EntityTrigger, t.Header(), t.Applied)
		}
		return true
	})
	return all
}

func (w *UserWork) summarizeRecords() {
	counts := map[eventlog.Entity]int{}
	for _, r := range w.Records {
		counts[r.Entity]++
	}

	w.Summary.Hooks = counts[eventlog.EntityHook]
	w.Summary.Rules = counts[eventlog.EntityRule]
	w.Summary.Triggers = counts[eventlog.EntityTrigger]
	w.Summary.Records = w.Records[:min(len(w.Records), api.UserWorkListMax)]
}

func (w *UserWork) findJobs(v *snapshot, user string) {
	items := selection{runner: user}.only(open()...)
	runs := selection{runs: true, runner: user}.only(open()...)
	w.Summary.Runs = v.count(runs)
	w.Summary.Items = v.count(items) + v.count(runs.withoutItems()) - w.Summary.Runs

	for _, part := range []selection{runs.withoutItems(), items} {
		wanted := min(len(w.Jobs)+v.count(part), foundMax) // the index also has the jobs of all other users
		for e := range v.all(part) {
			w.Jobs = append(w.Jobs, strings.Clone(e.ID))
			if len(w.Jobs) >= wanted {
				break
			}
		}
	}
}

func (w *UserWork) findWaits(v *snapshot, user string, users userSet) {
	remains := func(id string) bool { return id != user && users.isActive(id) }

	for approval := range v.Approvals() {
		switch named := strings.Fields(approval.By); {
		case v.isLate():
			return
		case !slices.Contains(named, user):
		case slices.ContainsFunc(named, remains):
			w.Summary.SharedApprovals++
		default:
			w.Waits = append(w.Waits, approval.Job)
		}
	}
}

// countStranded counts the waits that a successor may not answer. Without a successor, that is all of them.
func (rd *Reader) countStranded(jobs []string, successor string) (n int, _ error) {
	if successor == "" {
		return len(jobs), nil
	}

	for portion := range slices.Chunk(jobs[:min(len(jobs), examinedApprovalsMax)], surveyPortion) {
		err := rd.scheduler.Look(func(st *projection.State) {
			for _, id := range portion {
				if job := st.Job(id); job != nil && job.Waiting() != nil && !command.MayStandIn(st, job, successor) {
					n++
				}
			}
		})
		if err != nil {
			return 0, err
		}
	}
	return n, nil
}

func (w *UserWork) findTokens(users userSet, user string) {
	now := eventlog.TimeOf(time.Now())
	var forOthers []api.UserToken

	for _, u := range users {
		for _, t := range u.Tokens {
			switch {
			case !t.ValidAt(now):
			case u.ID == user && t.Kind == eventlog.TokenPlain:
				w.Summary.Tokens = append(w.Summary.Tokens, TokenInfo(t))
			case u.ID != user && t.CreatedBy == user:
				forOthers = append(forOthers, api.UserToken{User: u.ID, TokenInfo: TokenInfo(t)})
			}
		}
	}

	slices.SortStableFunc(forOthers, func(a, b api.UserToken) int { return strings.Compare(a.User, b.User) })
	w.Summary.TokensForOthers = forOthers[:min(len(forOthers), api.UserWorkListMax)]
	if len(forOthers) > api.UserWorkListMax {
		w.warn("%s made %d tokens and links for others, and only %d are listed: revoke these, then preview a hand-over again", user, len(forOthers), api.UserWorkListMax)
	}
}

// TokenInfo describes a token without its hash.
func TokenInfo(t projection.Token) api.TokenInfo {
	return api.TokenInfo{
		ID: t.ID(), Kind: t.Kind, Name: t.Name, CreatedDate: t.Created, CreatedBy: t.CreatedBy, Expires: t.Expires,
		Only: t.Only, Functions: t.Functions, Project: t.Project,
	}
}
