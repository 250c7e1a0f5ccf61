package family

import (
	"cmp"
	"slices"
)

// line has the members that follow each other at one depth, such as the links of a chain and their reruns.
type line struct {
	members []*member
	sum     summary
	work    summary // see member.work; it ends before an heir
}

// arrange makes the lines below a member, the most urgent first, and returns the sum of it all.
func (m *member) arrange() summary {
	m.dissolveSteps()
	m.promoteHeir()

	m.sum = m.own()
	if m.kind == kindStep {
		m.sum.counts.ToCome = max(0, m.callsLeft-countOpen(m.below))
	}
	m.work = m.sum

	for _, first := range m.below {
		l := lineOf(first)
		m.lines = append(m.lines, l)
		m.sum.add(l.sum)

		if !m.isJob() || first.isHelper() {
			m.work.add(l.work)
		}
	}

	slices.SortStableFunc(m.lines, func(a, b *line) int { return cmp.Compare(a.urgency(), b.urgency()) })
	return m.sum
}

func lineOf(first *member) *line {
	l := new(line)
	for stack := []*member{first}; len(stack) > 0; {
		m := stack[len(stack)-1]
		stack = stack[:len(stack)-1]

		l.members = append(l.members, m)
		l.sum.add(m.arrange())
		if !m.isInherited {
			l.work.add(m.work)
		}

		for _, next := range slices.Backward(m.next) {
			next.isInherited = m.isInherited || next.isEnqueued()
			stack = append(stack, next)
		}
	}
	return l
}

// urgency orders lines. Those with the same urgency stay in the order of their creation.
func (l *line) urgency() int {
	switch counts := l.sum.counts; {
	case counts.Failed > 0:
		return 0
	case counts.Canceled > 0:
		return 1
	}
	return 2
}

// dissolveSteps puts the only call of a step in the place of that step.
func (m *member) dissolveSteps() {
	for n, step := range m.below {
		if step.kind == kindStep && len(step.below) == 1 && step.callsLeft <= 1 {
			m.below[n] = step.below[0]
			m.below[n].anchor = m
		}
	}
}

// promoteHeir keeps a task that enqueues itself, or tasks that enqueue each other, from indenting each generation. Their
// line continues with the only child of the same function, or with an only child. That of an unfinished canvas does not.
func (m *member) promoteHeir() {
	if !m.isJob() || len(m.next) > 0 || m.end() != m.taskID {
		return
	}

	var heirs []int
	for n, child := range m.below {
		isOnlyChild := len(m.below) == 1 && !m.hasFailed() && (m.isEnqueued() || m.relation == byLink)
		if child.isJob() && child.isEnqueued() && (child.target == m.target || isOnlyChild) {
			heirs = append(heirs, n)
		}
	}

	if len(heirs) == 1 {
		m.next = []*member{m.below[heirs[0]]}
		m.below = slices.Delete(m.below, heirs[0], heirs[0]+1)
	}
}

func (m *member) isEnqueued() bool { return m.relation == byEnqueue || m.relation == byRule }

func countOpen(members []*member) (open int) {
	for _, m := range members {
		if m.isOpen() {
			open++
		}
	}
	return open
}
