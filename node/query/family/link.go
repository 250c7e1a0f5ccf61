package family

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command/celery"
	"github.com/belfryhq/belfry/projection"
)

// link hangs each job on another member. It returns one that stands above those without a parent.
func (t *tree) link() *member {
	top := &member{id: "top"}
	slices.SortFunc(t.loaded, (*member).compare)
	t.takeBodiesOutOfHeaders()

	isLinked := make(map[*member]bool, len(t.loaded))
	var link func(m *member)
	link = func(m *member) {
		if isLinked[m] {
			return
		}
		isLinked[m] = true

		parent := t.jobs[m.parentID]
		if parent != nil {
			link(parent) // it may be the younger one, as clocks go back
		}
		if parent == nil || parent.anchor == nil { // a ring can form if a client reuses the id of a pruned item
			parent = top
		}
		t.hang(m, parent)
	}

	for _, m := range t.loaded {
		link(m)
	}
	return top
}

// takeBodiesOutOfHeaders corrects the place of each message that has no index in a group whose members have one.
func (t *tree) takeBodiesOutOfHeaders() {
	isNumbered := map[string]bool{}
	for _, m := range t.loaded {
		for _, group := range m.place.Groups {
			isNumbered[group] = isNumbered[group] || !slices.Contains(m.place.Unnumbered, group)
		}
	}

	for _, m := range t.loaded {
		m.place.Leave(func(group string) bool { return isNumbered[group] })
	}
}

func (t *tree) hang(m, parent *member) {
	switch {
	case !parent.isJob():
		t.enterGroups(m, nil).hangBelow(parent)
	case m.relation == byRerun:
		m.inherit(parent)
		m.hangAfter(parent)
	case m.relation == byReport: // it sends the errbacks, or the task again
		m.inherit(parent)
		m.hangBelow(parent)
	case m.relation == byCall:
		m.isReplaced = m.isReplaced || parent.isReplaced && m.hasFailed() // the rerun of the caller calls again
		m.hangBelow(t.stepOf(m, parent))
	case m.relation != byEnqueue, m.isFromOutbox:
		m.hangBelow(parent)
	case celery.IsStandIn(m.task):
		t.hangStandIn(m, parent)
	default:
		t.hangMessage(m, parent)
	}
}

// hangMessage hangs an item that a run has enqueued. If both lead to the same result, the item continues the canvas.
func (t *tree) hangMessage(m, sender *member) {
	end := sender.end()
	continues := end != "" && (m.end() == end || m.names(end))
	succeeds := sender.successor != "" && (continues || m.continues) || sender.successor == m.id

	after := sender
	for _, id := range sender.place.Groups {
		if group := t.groups[id]; continues && group != nil && !m.names(id) {
			after = group // the last member to end sends the body
		}
	}

	switch {
	case after != sender:
		after.kind = kindChord
		m.relation = byBody
	case succeeds || continues && m.taskID == sender.taskID:
		m.relation = bySuccessor
	case continues:
		m.relation = byLink
	default:
		t.enterGroups(m, sender.place.Groups).hangBelow(sender)
		return
	}
	t.enterGroups(m, sender.place.Groups).hangAfter(after)
}

// hangStandIn hangs a run that stands for the body of a chord, or for another task that could not be sent.
func (t *tree) hangStandIn(m, sender *member) {
	m.inherit(sender)

	chord := t.groups[m.name]
	if chord == nil {
		m.hangBelow(sender)
		return
	}

	m.place.Groups = m.place.Groups[slices.Index(m.place.Groups, chord.id)+1:]
	m.relation = byBody
	chord.kind = kindChord

	for _, earlier := range chord.next {
		earlier.isReplaced = earlier.isReplaced || earlier.status == projection.Failed && celery.IsStandIn(earlier.task)
	}
	m.hangAfter(chord)
}

// enterGroups puts a message into those of its groups that its sender is not in. It returns the member that still needs an
// anchor: the message or the outermost new group. That is nil if the group has one already.
func (t *tree) enterGroups(m *member, senderGroups []string) *member {
	inner := m
	for _, id := range m.place.Groups {
		if slices.Contains(senderGroups, id) {
			break
		}

		group, isKnown := t.groups[id]
		if !isKnown {
			group = &member{kind: kindGroup, id: id, relation: inner.relation, facts: m.factsOfGroup()}
			t.groups[id] = group
		}

		inner.relation = byMember
		if inner == m && m.place.Polls {
			inner.relation = byPoll
		}
		inner.hangBelow(group)

		if isKnown {
			return nil
		}
		inner = group
	}
	return inner
}

// stepOf returns the member for the calls of a step. See member.dissolveSteps for a step with one call.
func (t *tree) stepOf(call, caller *member) *member {
	id := eventlog.RunOfItem(caller.id) + "/" + call.step
	if t.steps[id] != nil {
		return t.steps[id]
	}

	step := &member{kind: kindStep, id: call.id + "/step", relation: byCall, facts: call.factsOfGroup()}
	step.step = call.step
	if caller.waitsIn == call.step {
		step.callsLeft = caller.callsLeft
	}

	t.steps[id] = step
	step.hangBelow(caller)
	return step
}

// factsOfGroup are those of a group or a step that begins with the member.
func (m *member) factsOfGroup() facts {
	return facts{parentID: m.parentID, span: m.span, order: m.order}
}

// inherit gives a job the place of the message whose work it carries on.
func (m *member) inherit(from *member) {
	m.place = from.place
	m.place.End = from.end()
}

func (m *member) hangBelow(anchor *member) {
	if m != nil {
		m.anchor = anchor
		anchor.below = append(anchor.below, m)
	}
}

func (m *member) hangAfter(anchor *member) {
	if m != nil {
		m.anchor = anchor
		anchor.next = append(anchor.next, m)
	}
}
