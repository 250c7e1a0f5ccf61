package family

import (
	"slices"

	"github.com/belfryhq/belfry/node/command/celery"
	"github.com/belfryhq/belfry/projection"
)

// messagesMax bounds the search for a task id, since stored code may have a million keys with the same beginning.
const messagesMax = 5000

// withUnsent returns the members of a line, each followed by the links that it has not sent.
func (t *tree) withUnsent(l *line) (all []*member) {
	var body []*member // of a chord, which comes after the runs that stand for it
	for _, m := range l.members {
		if !celery.IsStandIn(m.task) {
			all = append(all, body...)
			body = nil
		}

		all = append(all, m)
		switch {
		case m.fate != "":
		case m.isGroup():
			body = t.unsentBody(m)
		case m.isJob():
			all = append(all, t.unsentLinks(m)...)
		}
	}
	return append(all, body...)
}

// unsentLinks returns the rest of a job's chain, unless the job or another run of its work has sent the next link.
func (t *tree) unsentLinks(m *member) []*member {
	hasSent := slices.ContainsFunc(m.next, func(next *member) bool { return !next.isEnqueued() })
	if hasSent || m.task == "" || m.successor != "" || m.status == projection.Completed && (m.place.End == "" || t.mayHaveLost(m)) {
		return nil
	}

	plan := t.planOfDeciding(m)
	if t.isSent(plan.Next, m) {
		return nil
	}
	return unsent(plan.Next, byLink, m.fateOfNext())
}

// unsentCallbacks returns the callbacks of a job that has not completed. They have no ids before they are sent.
func (t *tree) unsentCallbacks(m *member) (lines []*line) {
	if !m.isJob() || m.task == "" || m.status == projection.Completed {
		return nil
	}

	for _, chain := range t.planOfDeciding(m).Callbacks {
		lines = append(lines, unsentLine(chain, byCallback, m.fateOfNext()))
	}
	return lines
}

// planOfDeciding returns the plan of a job, unless another run decides about its work. All runs of that have the same plan.
func (t *tree) planOfDeciding(m *member) celery.Plan {
	job := t.Job(m.id)
	if t.WorkOf(job.Entry()).Deciding().ID != job.RunID() || m.isReplaced || m.relation == byHandler {
		return celery.Plan{}
	}

	return t.planOf(m)
}

// planOf decodes the message of a job, once.
func (t *tree) planOf(m *member) celery.Plan {
	if plan, isKnown := t.plans[m]; isKnown {
		return plan
	}

	plan, isReadable := celery.PlanOf(t.Job(m.id).Live.Data)
	if !isReadable && (m.isOpen() || m.hasFailed()) && !celery.IsStandIn(m.task) {
		t.gaps[gapEncoded] = true
	}

	t.plans[m] = plan
	return plan
}

func (m *member) fateOfNext() string {
	if m.mayGoOn() {
		return toCome
	}
	return willNotRun
}

// mayGoOn says that a job is unfinished, or that its abort report may still send it again.
func (m *member) mayGoOn() bool {
	isReporting := func(child *member) bool { return child.relation == byReport && child.isOpen() }
	return m.isOpen() || m.status == projection.Failed && slices.ContainsFunc(m.below, isReporting)
}

// unsentBody returns the body of a chord, unless that was sent. Each member has it in its message.
func (t *tree) unsentBody(group *member) []*member {
	first := group
	for first.isGroup() {
		n := slices.IndexFunc(first.below, func(m *member) bool { return m.relation != byPoll })
		if n < 0 {
			return nil
		}
		first = first.below[n]
	}

	body := t.planOf(first).Bodies[group.id]
	if len(body) > 0 {
		group.kind = kindChord
	}
	if t.isSent(body, first) {
		return nil
	}

	// An idle chord without a failure is not stalled: its sender may still be sending the members.
	senders := withReruns(group.next)
	isIdle := group.sum.open == 0 && !slices.ContainsFunc(senders, (*member).isOpen)
	hasFailure := group.sum.counts.Failed+group.sum.counts.Canceled > 0 || slices.ContainsFunc(senders, (*member).hasFailed)

	switch {
	case group.blocks(), isIdle && hasFailure, t.hasBrokenChain(group):
		return unsent(body, byBody, willNotRun)
	case isIdle && t.gaps[gapToken]: // the hidden members decide
		return nil
	}
	return unsent(body, byBody, toCome)
}

// withReruns adds the reruns of members, and those of the reruns.
func withReruns(members []*member) []*member {
	all := slices.Clone(members)
	for n := 0; n < len(all); n++ {
		for _, next := range all[n].next {
			if next.relation == byRerun {
				all = append(all, next)
			}
		}
	}
	return all
}

// hasBrokenChain says that a member of a group has completed without sending its next link. It decodes each member, so it
// waits until all have ended.
func (t *tree) hasBrokenChain(group *member) bool {
	if group.sum.counts.Queued+group.sum.counts.Processing > 0 {
		return false
	}

	return slices.ContainsFunc(group.lines, func(l *line) bool {
		last := l.members[len(l.members)-1]
		if last.isGroup() {
			return t.hasBrokenChain(last)
		}
		return last.status == projection.Completed && !last.isHelper() && len(t.unsentLinks(last)) > 0
	})
}

// blocks says that a task which a group waits for has failed. The failure of other work that a member has enqueued does not.
func (m *member) blocks() bool {
	if m.hasFailed() && !m.mayGoOn() && !celery.IsStandIn(m.task) {
		return true
	}

	for _, below := range m.below {
		if below.relation == byMember && below.lineBlocks() {
			return true
		}
	}
	return false
}

func (m *member) lineBlocks() bool {
	return m.blocks() || slices.ContainsFunc(m.next, func(next *member) bool { return !next.isEnqueued() && next.lineBlocks() })
}

// isSent reports whether the first link of a chain has an item. It also finds those that the caller may not see.
func (t *tree) isSent(chain celery.Chain, sender *member) bool {
	if len(chain) == 0 {
		return false
	}

	first := chain[0]
	if first.Task == "" {
		return len(first.Members) > 0 && t.isSent(first.Members[0], sender) || len(first.Members) == 0 && t.isSent(chain[1:], sender)
	}
	if first.ID == "" {
		return false
	}

	for sender.relation == byRerun && sender.anchor.isJob() { // an earlier run may have sent it
		sender = sender.anchor
	}

	// An older item is another task: the last task of a replacement has the id of the replaced one.
	item := t.Job(t.MessageWith(first.ID))
	return item != nil && (item.Arrival == 0 || item.Arrival > sender.order)
}

// MessageWith returns the id of the newest item that a message with a task id has made, or "".
func (s Source) MessageWith(taskID string) (id string) {
	var newest projection.Cursor
	read := 0

	for e := range s.WithKey(taskID + "/") {
		read++
		if read > messagesMax {
			break
		}

		task := s.Tasks[e.Target]
		place := projection.ItemsByCreation.Place(&e.Job)
		if e.Name == taskID && !celery.IsStandIn(task) && place.Compare(newest) > 0 {
			newest = place
		}
	}
	return newest.ID
}

// unsent makes the members for the links of a chain. relation is that of the first.
func unsent(chain celery.Chain, relation, fate string) (members []*member) {
	for _, link := range chain {
		m := &member{kind: kindUnsent, id: link.ID, relation: relation, fate: fate, facts: facts{task: link.Task}}
		relation = byLink

		if link.Task == "" {
			m.kind = kindGroup
		}
		if link.IsChord {
			m.kind = kindChord
			relation = byBody
		}

		m.sum = m.own()
		for _, inner := range link.Members {
			m.lines = append(m.lines, unsentLine(inner, byMember, fate))
		}
		for _, callback := range link.Callbacks {
			m.lines = append(m.lines, unsentLine(callback, byCallback, fate))
		}
		for _, l := range m.lines {
			m.sum.add(l.sum)
		}
		m.work = m.sum

		members = append(members, m)
	}
	return members
}

func unsentLine(chain celery.Chain, relation, fate string) *line {
	l := &line{members: unsent(chain, relation, fate)}
	for _, m := range l.members {
		l.sum.add(m.sum)
	}

	l.work = l.sum
	return l
}
