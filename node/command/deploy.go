package command

import (
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// Deploy changes several records. As one command, its events share a commit, and no claim or message comes between them.
type Deploy struct {
	By
	// Mentions are the places in code that name a record which the deploy prunes or renames.
	Mentions []Mention
	// LiveTasks has the ids of the pruned tasks that an executor still has. The release that sends them is still running.
	LiveTasks map[string]bool
	// Outcome is set by each decision. Its results have no records.
	Outcome *api.Deployed

	request api.Deploy
	changes []*deployChange
	book    *Rulebook
}

// Mention says that the code of a function may call or schedule a function or an automation.
type Mention struct {
	Caller, Target string // ids
	// Open says that an open run continues in that code. Otherwise it is the newest code.
	Open bool
	// Computed says that the code does not have the name, but has made such a call recently.
	Computed bool
	// UsesClient says that the code may pass the name to the API, which knows no former names.
	UsesClient bool
}

// Target implements Command. A deploy has several: see IDs.
func (Deploy) Target() (eventlog.Entity, string) { return "", "" }

// IDs lists the records of the changes, in their order.
func (c Deploy) IDs() (ids []string) {
	for _, change := range c.changes {
		ids = append(ids, change.id)
	}
	return ids
}

// asks is only the first check. Each change also needs the rights of its own operation.
func (c Deploy) asks(*projection.State) access.Request { return c.wants("project", "deploy") }

func (c Deploy) decide(state *projection.State) ([]eventlog.Event, error) {
	d := c.run(state)

	for place, result := range c.Outcome.Results {
		if result.Error != nil {
			return nil, inChange(place, result.Error)
		}
	}

	for _, impact := range c.Outcome.Impacts {
		if impact.Hazard != "" && !slices.Contains(c.request.Allow, impact.Hazard) {
			return nil, api.Errorf(api.Conflict, "allow", "%s, or add %q to allow", impact.Message, impact.Hazard)
		}
	}

	if err := d.checkSize(); err != nil {
		return nil, err
	}
	return d.events, nil
}

// DryRun sets Outcome, and returns the state as it would be. It fails only if the deploy is too large.
func (c Deploy) DryRun(state *projection.State) (*projection.State, error) {
	d := c.run(state)
	return d.after, d.checkSize()
}

// deployment is one decision of a Deploy. It decides each change with the command of its own operation.
type deployment struct {
	by       By
	deploy   Deploy
	before   *projection.State
	fork     *projection.Fork
	after    *projection.State // of the fork
	events   []eventlog.Event
	outcome  *api.Deployed
	retained map[string]string // why functions, automations and calendars cannot be pruned yet, by id
}

func (c Deploy) run(state *projection.State) *deployment {
	*c.Outcome = api.Deployed{Results: make([]api.DeployResult, len(c.changes))}

	fork := state.Fork()
	d := &deployment{by: c.By, deploy: c, before: state, fork: fork, after: fork.State(), outcome: c.Outcome}
	d.by.Now = c.cutover(state)
	d.assume()
	d.checkChanges()

	// 1. A pruned rule frees its place, and a new rule must not read a pruned trigger.
	d.each(d.prunes(eventlog.EntityRule), d.pruneRule)
	d.each(d.prunes(eventlog.EntityTrigger), d.pruneTrigger)

	// 2. A record follows those that it refers to. Rules precede triggers: else a rule would see a new trigger twice, by
	// reading it and by its event.
	d.each(d.writes(eventlog.EntityCalendar), d.write)
	d.each(d.calledFirst(d.writes(eventlog.EntityAutomation)), d.write)
	d.each(d.writes(eventlog.EntityRule), d.write)
	d.each(d.writes(eventlog.EntityTrigger), d.write)

	// 3. A function that has to stay also stays in its limit.
	d.findRetained()
	d.changeLimits()
	d.each(d.prunes(eventlog.EntityAutomation, eventlog.EntityFunction, eventlog.EntityCalendar), d.pruneUnused)

	d.findImpacts()
	return d
}

// cutover is the time of the deploy. A pruned trigger may have fired since the request came in, and its successor must not
// fire for the same time.
func (c Deploy) cutover(state *projection.State) eventlog.Time {
	at := c.Now
	for _, change := range c.changes {
		t := state.Trigger(change.id)
		if change.Prune != nil && t != nil && t.DecidedUpTo <= c.Now+projection.ClockJump {
			at = max(at, t.DecidedUpTo)
		}
	}
	return at
}

func (d *deployment) assume() {
	for _, a := range d.deploy.request.Assume {
		if !isReferable(a.Kind) {
			d.fork.Evolve(new(d.by.event(a.Kind, a.ID, 0, new(eventlog.Deleted))))
		} else {
			d.fork.Name(a.Kind, a.ID, a.Name)
		}

		if a.DropsOnFailure && a.Kind == eventlog.EntityFunction {
			d.fork.Evolve(new(d.by.event(a.Kind, a.ID, 0, &eventlog.Updated{Changes: []byte(`{"on_failure":null}`)})))
		}
	}
}

// checkChanges refuses the invalid changes, and checks rights and revisions of the prunes.
func (d *deployment) checkChanges() {
	d.each(d.deploy.changes, func(c *deployChange) error {
		if c.Prune == nil {
			return c.err
		}

		if _, err := access.Check(d.before, c.command.(Delete).asks(d.before)); err != nil {
			return err
		}

		if c.Kind == eventlog.EntityTrigger {
			_, err := findTrigger(d.after, c.id, c.Prune.IfRevision)
			return err
		}

		_, err := findDefinition(d.before, c.Kind, c.id, c.Prune.IfRevision)
		return err
	})
}

func (d *deployment) writes(kind eventlog.Entity) []*deployChange {
	return slices.DeleteFunc(d.changesOf(kind), func(c *deployChange) bool { return c.Prune != nil })
}

func (d *deployment) prunes(kinds ...eventlog.Entity) []*deployChange {
	return slices.DeleteFunc(d.changesOf(kinds...), func(c *deployChange) bool { return c.Prune == nil })
}

// changesOf lists the changes of some kinds that are not refused, kind by kind.
func (d *deployment) changesOf(kinds ...eventlog.Entity) (changes []*deployChange) {
	for _, kind := range kinds {
		for _, c := range d.deploy.changes {
			if c.Kind == kind && !d.refused(c) {
				changes = append(changes, c)
			}
		}
	}
	return changes
}

// each continues after a refusal, so that a dry run finds all faults.
func (d *deployment) each(changes []*deployChange, decide func(*deployChange) error) {
	for _, c := range changes {
		if d.refused(c) {
			continue
		}

		d.by.CauseIndex = c.place
		if err := decide(c); err != nil {
			d.refuse(c, err)
		}
	}
}

func (d *deployment) refused(c *deployChange) bool { return d.outcome.Results[c.place].Error != nil }

func (d *deployment) refuse(c *deployChange, err error) {
	d.outcome.Results[c.place].Error = api.AsError(err)

	if c.Create != nil && isReferable(c.Kind) { // else each reference to it would be another fault
		d.fork.Name(c.Kind, c.id, c.id)
	}
}

// write decides a create or an update.
func (d *deployment) write(c *deployChange) error {
	command, err := d.withSuccessor(c)
	if err != nil {
		return err
	}

	if err := d.decide(command); err != nil || !c.Pause {
		return err
	}
	return d.decide(PauseTrigger{By: d.by, ID: c.id})
}

// decide adds the events of a command.
func (d *deployment) decide(c Command) error {
	events, err := Decide(d.after, d.within(c))
	d.add(events...)
	return err
}

// within makes a command a part of the deploy.
func (d *deployment) within(c Command) Command {
	switch c := c.(type) {
	case Create:
		c.By = d.by
		return c
	case Update:
		c.By = d.by
		c.impacts = &d.outcome.Impacts
		return c
	case Delete:
		c.By = d.by
		return c
	}
	return c
}

func (d *deployment) add(events ...eventlog.Event) {
	for n := range events {
		d.fork.Evolve(&events[n])
	}
	d.events = append(d.events, events...)
}

// calledFirst orders changes of automations so that each follows those that it will call. It refuses a cycle.
func (d *deployment) calledFirst(changes []*deployChange) (ordered []*deployChange) {
	ids := map[string]string{} // by id and by name
	steps := map[string][]eventlog.Step{}
	for _, r := range d.after.Records(eventlog.EntityAutomation) {
		a := r.(*projection.Automation)
		ids[a.ID] = a.ID
		ids[a.Name] = a.ID
		steps[a.ID] = a.Spec.Steps
	}

	changeOf := map[string]*deployChange{}
	for _, c := range changes {
		a := c.given().(*automationDraft)
		changeOf[c.id] = c
		ids[c.id] = c.id
		ids[a.Name] = c.id
		if a.Steps != nil {
			steps[c.id] = a.Steps
		}
	}
	delete(ids, "")

	finished := map[string]bool{} // false while the search is below it
	var visit func(id string)
	visit = func(id string) {
		c := changeOf[id]
		done, seen := finished[id]
		if seen && !done && c != nil {
			d.refuse(c, api.Errorf(api.Invalid, "steps", "a step leads back to this automation: take it out"))
		}
		if seen {
			return
		}

		finished[id] = false
		for _, step := range steps[id] {
			visit(ids[step.Automation.ID+step.Automation.Name])
		}
		finished[id] = true

		if c != nil {
			ordered = append(ordered, c)
		}
	}

	for _, c := range changes {
		visit(c.id)
	}
	return ordered
}

// checkSize refuses a deploy unless a commit has room for its events, and for what rules make of them.
func (d *deployment) checkSize() error {
	// The rest is for restatements, and for reactions to reactions.
	const reactionBytesMax = (eventlog.CommitWithRulesBytesMax - eventlog.CommitBytesMax - NoRoomBytesMax) / 2

	if len(d.deploy.changes) <= 1 { // it is bounded like the operation itself
		return nil
	}

	fits := encodedSize(d.events) <= eventlog.EventBytesMax
	return must(fits && d.reactionSize() <= reactionBytesMax, api.TooLarge, "changes", "%d changes are too large for one commit: deploy them in parts", len(d.deploy.changes))
}

func (d *deployment) reactionSize() (size int) {
	book := d.deploy.book
	for _, r := range Reactions(d.after, book, d.events, nil) {
		r.Spent = sharedSteps // an estimate must not take as long as costly rules do
		events, _ := r.decide(d.after)
		size += encodedSize(events)
	}
	return size
}

func encodedSize(events []eventlog.Event) (size int) {
	const idAndSourceBytes = 110 // the commit adds them

	for n := range events {
		encoded, _ := eventlog.Encode(&events[n]) // the commit reports an error
		size += encoded.Size() + idAndSourceBytes
	}
	return size
}

// describeRecord names a record in a message.
func describeRecord(kind eventlog.Entity, r projection.Record) string {
	return fmt.Sprintf("the %s %s", kind.Noun(), show(r.Header().Name))
}
