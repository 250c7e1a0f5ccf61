package celery

import (
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/projection/canvas"
)

// Link is a task or a group that a message names.
type Link struct {
	Task    string  // "" for a group
	ID      string  // "" if Celery chooses it later
	Members []Chain // of a group
	IsChord bool    // the links after this group are its body

	Callbacks []Chain // of a task
}

// Chain has links in the order in which they run.
type Chain []Link

// Plan is what Celery sends after the task of a message.
type Plan struct {
	Next      Chain            // the rest of its chain
	Callbacks []Chain          // after a success
	Errbacks  []Chain          // after a failure
	Bodies    map[string]Chain // of the chords in canvas.Place.Groups, by the ids of their groups
}

// PlanOf returns the plan in the data of a task. isReadable is false if the body is encoded, or is in a file.
func PlanOf(data []byte) (plan Plan, isReadable bool) {
	if !hasEnvelope(data) {
		return Plan{}, true
	}

	m, err := readMessage(data)
	if err != nil || isLarge(m.Canvas) {
		return Plan{}, false
	}

	plan = Plan{Callbacks: chainsOf(m.Canvas["callbacks"]), Errbacks: chainsOf(m.Canvas["errbacks"]), Bodies: map[string]Chain{}}
	for _, link := range canvas.RestOf(m.Canvas) {
		plan.Next = append(plan.Next, chainOf(link)...)
		plan.findBodies(link)
	}

	plan.addBody(m.Headers["group"], m.Canvas["chord"])
	return plan, true
}

// TasksAfterSuccess names each task that a success leads to, once.
func (p *Plan) TasksAfterSuccess() []string {
	tasks := p.Next.appendTasks(nil)
	for _, callback := range p.Callbacks {
		tasks = callback.appendTasks(tasks)
	}
	for _, group := range slices.Sorted(maps.Keys(p.Bodies)) {
		tasks = p.Bodies[group].appendTasks(tasks)
	}
	return tasks
}

func (c Chain) appendTasks(tasks []string) []string {
	for _, link := range c {
		if link.Task != "" && !slices.Contains(tasks, link.Task) {
			tasks = append(tasks, link.Task)
		}
		for _, part := range slices.Concat(link.Members, link.Callbacks) {
			tasks = part.appendTasks(tasks)
		}
	}
	return tasks
}

func (p *Plan) addBody(group, body any) {
	if objectOf(body) != nil && canvas.IDOf(group) != "" {
		p.Bodies[canvas.IDOf(group)] = chainOf(body)
	}
	p.findBodies(body)
}

// findBodies finds the chords that wait for a signature.
func (p *Plan) findBodies(value any) {
	signature := objectOf(value)
	if signature == nil {
		return
	}

	options := objectOf(signature["options"])
	parts := objectOf(signature["kwargs"])
	switch signature["subtask_type"] {
	case "chain":
		for _, link := range listOf(parts["tasks"]) {
			p.findBodies(link)
		}
	case "chord":
		p.findBodies(parts["body"])
	}

	for _, link := range canvas.RestOf(options) {
		p.findBodies(link)
	}
	p.addBody(options["group_id"], options["chord"])
}

// chainsOf reads a list of signatures, a single one, or the members of a group.
func chainsOf(value any) (chains []Chain) {
	signatures := listOf(value)
	if single := objectOf(value); single["subtask_type"] == "group" {
		return chainsOf(objectOf(single["kwargs"])["tasks"])
	} else if single != nil {
		signatures = []any{single}
	}

	for _, signature := range signatures {
		if chain := chainOf(signature); len(chain) > 0 {
			chains = append(chains, chain)
		}
	}
	return chains
}

// chainOf reads a signature, with the callbacks and the later links in its options.
func chainOf(value any) Chain {
	signature := objectOf(value)
	options := objectOf(signature["options"])

	chain := linksOf(signature)
	if last := len(chain) - 1; last >= 0 && chain[last].Task != "" {
		chain[last].Callbacks = append(chain[last].Callbacks, chainsOf(options["link"])...)
	}

	for _, link := range canvas.RestOf(options) {
		chain = append(chain, chainOf(link)...)
	}
	return chain
}

func linksOf(signature object) (chain Chain) {
	parts := objectOf(signature["kwargs"])
	id := canvas.IDOf(objectOf(signature["options"])["task_id"])

	switch signature["subtask_type"] {
	case "chain":
		for _, link := range listOf(parts["tasks"]) {
			chain = append(chain, chainOf(link)...)
		}
		return chain
	case "group":
		return Chain{{ID: id, Members: chainsOf(parts["tasks"])}}
	case "chord":
		header := Link{ID: id, Members: chainsOf(parts["header"]), IsChord: true}
		return append(Chain{header}, chainOf(parts["body"])...)
	}

	if task := canvas.IDOf(signature["task"]); task != "" {
		return Chain{{Task: task, ID: id}}
	}
	return nil
}

// Starts reports whether a chain begins with a task, also as a member of a group.
func (c Chain) Starts(task string) bool {
	if len(c) == 0 {
		return false
	}
	return c[0].Task == task || slices.ContainsFunc(c[0].Members, func(member Chain) bool { return member.Starts(task) })
}

// IsStandIn reports whether a function stands for a part of a canvas that was not sent: see valstorm/celery/_stand_in.py.
func IsStandIn(function string) bool { return strings.HasPrefix(function, "belfry.unsent.") }

func objectOf(value any) object {
	fields, _ := value.(object)
	return fields
}

func listOf(value any) []any {
	elements, _ := value.([]any)
	return elements
}
