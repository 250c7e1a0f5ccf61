package query

import (
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

const (
	inRecoveryMode = "Belfry is in recovery mode after a restore; check which overdue work has run since the backup, then use belfry cluster resume with --overdue run or skip"
	orCancel       = ", or cancel the run with this command, which drops its remaining work"
	// startExecutor gives a name, since another executor on that machine may have the default one.
	startExecutor = "belfry exec --name executor-$$ --pool "
	// detailMax bounds the Detail of an entry in bytes, so that a response fits one message.
	detailMax = 1000
)

// causeOf returns the part of an entry that says what blocks a job, and what helps. It returns nil for a job that is nil,
// is not due, or only waits for its turn.
func (s *survey) causeOf(p *present, job *projection.Job) *api.Attention {
	if job == nil {
		return nil
	}

	held := p.held(job.ID, api.Queued)
	switch {
	case held == nil && job.HasCallsToStart() && p.state.Cluster().Held():
		return s.explainHeld(p, job, &api.Held{Reason: api.HeldRestored})
	case held != nil && held.Reason == api.HeldOneAtATime:
		return s.causeAtKey(p, job, headOfKey(p, held))
	}
	return s.explainHeld(p, job, held)
}

// explainHeld is causeOf for all reasons but a key. held may be nil.
func (s *survey) explainHeld(p *present, job *projection.Job, held *api.Held) *api.Attention {
	if held == nil {
		return nil
	}

	a := &api.Attention{
		Reason: string(held.Reason), Limit: held.Limit, Group: held.Group, Until: held.Until,
		Detail: detail(held.Error),
	}

	switch held.Reason {
	case api.HeldConcurrency, api.HeldGroupConcurrency:
		return s.explainConcurrency(held)
	case api.HeldSlots:
		return s.explainSlots(p, job)
	case api.HeldRate, api.HeldGroupRate, api.HeldOneAtATime:
		return nil
	case api.HeldRestored:
		a.Message = inRecoveryMode
		a.Remedy = s.recoveryRemedy(p)
	case api.HeldDrained:
		name, _ := p.drainOf(job)
		explainDrain(name, poolOf(job, p.state.FunctionOf(job)), a)
	case api.HeldNoExecutor, api.HeldOldExecutor:
		f := p.state.FunctionOf(job)
		if held.Error != "" && held.Error == p.live.AwaitedVersion(job, f) {
			explainAwaitedVersion(f, held.Error, a)
		} else {
			explainNoExecutor(p, f, poolOf(job, f), a)
		}
	case api.HeldSecretsKey:
		a.Message = "a secret of the function cannot be decrypted; set it again, or bring back secrets.key"
		a.Remedy = "belfry secret list"
		if p.live.HeldBySecrets(p.state.EffectiveFunction(job)) == nil {
			a.Message = "a secret in the run's data or steps cannot be decrypted; add the missing key to secrets.key, and the run continues"
			a.Remedy = "belfry run get " + job.RunID()
		}
	case api.HeldPreparing:
		explainPackages(p, job, held.Error, a)
	case api.HeldFunctionPaused:
		a.Message = "the function is paused"
		a.Detail = detail(p.state.FunctionOf(job).Paused.Reason)
		a.Remedy = "belfry function resume " + job.Target
	case api.HeldPaused, api.HeldSnoozed:
		explainPauseOrSnooze(p, job, a)
	}

	if held.Until != 0 {
		a.Message += " until " + held.Until.String()
	}
	return a
}

// recoveryRemedy resumes only if the backup has no overdue work. Running that work may repeat it, and skipping may lose it.
func (s *survey) recoveryRemedy(p *present) string {
	if s.afterRestore != "" {
		return s.afterRestore
	}

	s.afterRestore = "belfry cluster status"
	if runs, triggers := p.state.CountOverdue(p.now); runs+triggers == 0 && !hasBackfill(p.state) {
		s.afterRestore = "belfry cluster resume --overdue run"
	}
	return s.afterRestore
}

func hasBackfill(st *projection.State) (found bool) {
	st.Triggers(func(t *projection.Trigger) bool {
		found = t.Backfill.UnderWay()
		return !found
	})
	return found
}

// explainDrain describes the drain with a name. That of the cluster needs no pool.
func explainDrain(name, pool string, a *api.Attention) {
	if name == "" {
		a.Message = "the cluster is drained"
		a.Remedy = "belfry cluster drain --undo"
		return
	}

	a.Message = fmt.Sprintf("all executors of the pool %q are drained", pool)
	a.Remedy = "belfry cluster drain " + name + " --undo"
}

func explainPauseOrSnooze(p *present, job *projection.Job, a *api.Attention) {
	if l := p.state.Limit(a.Limit.ID); l != nil && a.Reason == string(api.HeldPaused) {
		a.Detail = detail(l.PauseOf(a.Group).Reason)
	}

	switch {
	case a.Group != nil:
		a.Message = fmt.Sprintf("a group of the limit %q is %s", a.Limit.Name, a.Reason)
		a.Remedy = "belfry limit resume " + a.Limit.ID + " --group=" + shellQuote(*a.Group)
	case a.Limit.ID != "":
		a.Message = fmt.Sprintf("the limit %q is %s", a.Limit.Name, a.Reason)
		a.Remedy = "belfry limit resume " + a.Limit.ID
	case a.Reason == string(api.HeldPaused):
		a.Rule = ruleRef(p.state, job.Rule)
		a.Message = fmt.Sprintf("the rule %q is paused", a.Rule.Name)
		a.Remedy = "belfry rule resume " + a.Rule.ID
		if r := p.state.Rule(job.Rule); r != nil {
			a.Detail = detail(r.PauseReason)
		}
	case p.state.Gate(job.Target, nil, p.now).Snoozed != 0:
		a.Message = "the function is snoozed"
		a.Remedy = "belfry function resume " + job.Target
	default:
		a.Message = job.RunID() + " has snoozed"
		a.Remedy = retryNow(job)
	}
}

// retryNow has --retry, as a second paste would otherwise skip the run's next sleep or approval.
func retryNow(job *projection.Job) string { return "belfry run skip " + job.RunID() + " --retry" }

func detail(text string) string { return strings.ToValidUTF8(text[:min(len(text), detailMax)], "") }

// headOfKey returns the job for which another waits in the queue of its key, or nil. held may be nil.
func headOfKey(p *present, held *api.Held) *projection.Job {
	if held == nil || held.Reason != api.HeldOneAtATime {
		return nil
	}

	head := p.state.JobOf(held.Behind)
	if head == nil {
		return nil
	}
	if calls := p.state.OpenRuns(head.RunID()); head.Status.Final() && len(calls) > 0 { // these have outlasted it
		return p.state.Job(calls[0])
	}
	return head
}

// stallsKey says that the queue of a key makes less progress than usual, because of its head.
func (s *survey) stallsKey(head *projection.Job) bool {
	usual := s.usual[head.Target]

	switch {
	case head.FirstClaimed == 0:
		return head.Live.Due > s.now
	case head.Status == projection.Processing:
		return s.seemsHung(head)
	case head.WaitsForRetry(), usual.totalMS == 0:
		return head.FirstClaimed <= s.overdue
	}
	return s.exceeds(head.FirstClaimed, usual.totalMS)
}

// causeAtKey is causeOf for a job that waits for its key.
func (s *survey) causeAtKey(p *present, job, head *projection.Job) *api.Attention {
	if head == nil {
		return nil
	}

	a, blocked := s.waitingFor(p, head)
	if !blocked && !s.stallsKey(head) {
		return nil
	}

	a.Reason = string(api.HeldOneAtATime)
	a.Rule = ruleRef(p.state, job.Rule)
	a.Message = "a key runs one at a time, and " + a.Message
	return &a
}

// waitingFor returns the part of an entry about the open job for which other work waits.
func (s *survey) waitingFor(p *present, job *projection.Job) (a api.Attention, blocked bool) {
	a.BlockedBy = job.ID

	if cause := s.explainHeld(p, job, p.held(job.ID, api.Queued)); cause != nil {
		a.Message = job.RunID() + " cannot start, because " + cause.Message
		a.Detail = cause.Detail
		a.Remedy = cause.Remedy
		return a, true
	}

	a.Remedy = "belfry run get " + job.RunID()
	otherwise := ""
	if s.seemsHung(job) {
		a.Remedy = "belfry run cancel " + job.RunID()
		otherwise = orCancel
	}

	switch w := job.Waiting(); {
	case w != nil && len(w.Signals) > 0:
		a.Message = job.RunID() + " waits for a signal; send it" + otherwise
		a.Detail = detail("signals: " + strings.Join(w.Signals, ", "))
	case w != nil:
		a.Message = job.RunID() + " waits in a step; let it finish" + otherwise
	case job.Live.Due <= p.now:
		a.Message = job.RunID() + " has not ended; let it finish" + otherwise
	case job.WaitsForRetry():
		a.Message = job.RunID() + " waits for its retry until " + job.Live.Due.String()
		a.Remedy = retryNow(job)
	default:
		a.Message = job.RunID() + " is not due until " + job.Live.Due.String()
	}
	return a, false
}

// shellQuote makes one word of a string. A group comes from the data of a run, and users paste remedies into a shell.
func shellQuote(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }
