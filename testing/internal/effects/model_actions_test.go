package effects_test

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/node/api"
)

// act draws one action and carries it out.
func (m *model) act() {
	var lots []func()
	for _, action := range []struct {
		weight int
		do     func()
	}{
		{8, m.submitItem}, {16, m.submitMessage}, {6, m.submitAlarm}, {5, m.submitTriggerRun}, {3, m.submitBackfill},
		{1, m.submitBatch}, {1, m.submitBurst}, {1, m.submitUrgent}, {2, m.submitAndMove},
		{5, m.pause}, {2, m.snoozeLong}, {9, m.endHold}, {3, m.install},
		{8, m.signal}, {5, m.cancel}, {6, m.rerun}, {2, m.rerunAll}, {2, m.resolve},
		{2, m.editFunction}, {1, m.recreateRule}, {3, m.prune}, {1, m.restart}, {1, m.kill},
	} {
		lots = append(lots, slices.Repeat([]func(){action.do}, action.weight)...)
	}

	pick(m, lots...)()
}

func (m *model) install() {
	m.note("install", "")
	clear(m.setup.installing)
	m.setup.install()
}

func waitsForSignal(run api.Run) bool {
	return run.Waiting != nil && len(run.Waiting.Signals) > 0 && len(run.Signals) == 0
}

// addressOf names a run by its key if it waits for a signal: then it stays the head of its queue.
func (m *model) addressOf(run api.Run) fields {
	if key := m.workOf(run).key; key != "" && waitsForSignal(run) {
		return fields{"key": key}
	}
	return fields{"id": run.ID}
}

// signal sends each waiting run the name of its work.
func (m *model) signal() {
	for _, run := range m.listRuns(fields{"waiting": true}) {
		if !waitsForSignal(run) {
			continue
		}

		signal := fields{"name": "go", "data": m.workOf(run).name}
		reached, _ := change[api.Run](m, "run.signal", merged(signal, m.addressOf(run)), api.IllegalTransition, api.NotFound)
		if reached.ID != run.ID {
			m.finding(ruleOrder, "the signal for %s went to %q", run.ID, reached.ID)
			m.do("run.signal", merged(signal, fields{"id": run.ID}))
		}
	}
}

// pickRun draws a run of accepted work that no other run has called.
func (m *model) pickRun(statuses ...api.Status) (api.Run, bool) {
	runs := m.listRuns(fields{"top_level": true, "status": pick(m, statuses...)})
	runs = slices.DeleteFunc(runs, func(run api.Run) bool { return m.workOf(run).run == "" || targetName(run) == "rationed" })

	run := pick(m, runs...)
	return run, run.ID != ""
}

// cancel cancels a run, and often takes it along to a rerun at once.
func (m *model) cancel() {
	run, found := m.pickRun(api.Queued, api.Queued, api.Processing)
	if !found {
		return
	}

	m.workOf(run).mayCancel = true
	m.do("run.cancel", merged(m.addressOf(run), fields{"reason": "drawn"}), api.IllegalTransition, api.NotFound)
	if m.chance(60) {
		m.rerunOf(run)
	}
}

func (m *model) rerun() {
	if run, found := m.pickRun(api.Failed, api.Failed, api.Canceled); found {
		m.rerunOf(run)
	}
}

func (m *model) rerunOf(run api.Run) {
	now, err := try[api.Run](m.node, "run.get", fields{"id": run.ID})
	if err != nil || !hasEnded(now) || now.Status == api.Completed || m.wasRerun(run) || m.workOf(run).never != "" {
		return
	}

	m.note("run.retry", run.ID)
	rerun, err := try[api.Run](m.node, "run.retry", fields{"id": run.ID, "keep_steps": true})
	if err != nil {
		m.finding(ruleFinished, "%s cannot continue with its steps: %v", run.ID, err)
		return
	}
	m.acceptRerun(rerun)
}

func (m *model) wasRerun(run api.Run) bool {
	for _, other := range m.runs {
		if other.RetryOf == run.ID {
			return true
		}
	}
	return false
}

func (m *model) rerunAll() {
	answer, _ := change[api.RetriedMany](m, "run.retry_many", fields{"status": api.Failed, "keep_steps": true, "repeat": true})
	if answer.StepsGone > 0 {
		m.finding(ruleFinished, "pruning has removed the steps of %d runs that it kept", answer.StepsGone)
	}
	if answer.Retried == 0 {
		return
	}

	byKey := map[string][]api.Run{}
	m.listRuns(fields{"status": api.Failed})
	for _, rerun := range m.listRuns(fields{"batch": answer.Batch}) {
		if key := m.workOf(rerun).key; key != "" {
			byKey[key] = append(byKey[key], rerun)
		}
	}

	for _, reruns := range byKey {
		for _, rerun := range m.inQueueOrder(reruns) {
			m.acceptRerun(rerun)
		}
	}
}

// inQueueOrder sorts the reruns of a key by their first originals. If one of those is pruned, the result contains every order.
func (m *model) inQueueOrder(reruns []api.Run) []api.Run {
	originals := map[string]api.Run{}
	for _, rerun := range reruns {
		for id := rerun.RetryOf; id != ""; id = originals[rerun.ID].RetryOf {
			original, err := try[api.Run](m.node, "run.get", fields{"id": id})
			if err != nil {
				return slices.Repeat(reruns, len(reruns))
			}
			originals[rerun.ID] = original
		}
	}

	slices.SortFunc(reruns, func(a, b api.Run) int {
		a = originals[a.ID]
		b = originals[b.ID]
		return cmp.Or(cmp.Compare(a.CreatedDate, b.CreatedDate), cmp.Compare(a.Seq, b.Seq))
	})
	return reruns
}

func (m *model) acceptRerun(rerun api.Run) {
	m.runs[rerun.ID] = rerun
	if w := m.workOf(rerun); w.key != "" {
		m.queues[w.key] = append(m.queues[w.key], w.name)
	}
}

func (m *model) resolve() {
	run, found := m.pickRun(api.Failed)
	if !found {
		return
	}

	m.do("run.resolve", fields{"id": run.ID}, api.IllegalTransition)
	for _, other := range m.listRuns(fields{"status": api.Failed}) {
		if targetName(other) == targetName(run) && other.Error.Type == run.Error.Type {
			m.resolved[other.ID] = true
		}
	}
}

// editFunction makes a change that must affect no run.
func (m *model) editFunction() {
	m.do("function.update", fields{"id": m.drawFunction(), "description": fmt.Sprint(m.rand.Int())})
}

// recreateRule deletes a rule. That may cancel only work that has not begun.
func (m *model) recreateRule() {
	rule := pick(m, "charge", "refund")
	if m.holds["rule "+rule] != nil {
		return
	}

	journal := m.journal()
	m.allowCancel(func(w *modelWork) bool {
		return w.rule == rule && !slices.ContainsFunc(journal, func(l journalLine) bool { return l.Work == w.name })
	})

	m.do("rule.delete", fields{"id": rule, "cancel_items": true})
	m.do("rule.create", m.setup.records[rule])
}
