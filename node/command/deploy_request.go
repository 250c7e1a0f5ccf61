package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// deployChange is one change of a Deploy.
type deployChange struct {
	api.DeployChange
	place   int // in the request
	id      string
	run     string  // for an occurrence of a trigger that is due
	command Command // a Create, an Update or a Delete
	err     error   // why the change is invalid in any state
}

// NewDeploy makes the command of a request. newRun returns an id for a run of a trigger.
func NewDeploy(by By, in api.Deploy, book *Rulebook, newRun func(trigger string) string) (Deploy, error) {
	c := Deploy{By: by, request: in, book: book, Outcome: new(api.Deployed)}
	if err := checkDeploy(in); err != nil {
		return c, err
	}

	seen := map[string]bool{}
	for _, a := range in.Assume {
		seen[a.ID] = true
	}

	for place, given := range in.Changes {
		change := &deployChange{DeployChange: given, place: place}
		if err := change.checkForm(); err != nil {
			return c, inChange(place, err)
		}

		change.id = idOfChange(given)
		if change.id == "" || seen[change.id] {
			return c, inChange(place, api.Errorf(api.Invalid, "id", "id is missing, or stands twice in the request: give each record one change, with its id"))
		}
		seen[change.id] = true

		change.run = newRun(change.id)
		change.command, change.err = change.read(by)
		c.changes = append(c.changes, change)
	}

	return c, nil
}

func checkDeploy(in api.Deploy) error {
	for _, hazard := range in.Allow {
		if err := checkOneOf("allow", hazard, api.ReleasePaused, api.BreakWaiting); err != nil {
			return err
		}
	}

	for _, a := range in.Assume {
		if !isReferable(a.Kind) && a.Kind != eventlog.EntityTrigger && a.Kind != eventlog.EntityRule || !strings.HasPrefix(a.ID, api.Prefix(string(a.Kind))) {
			return api.Errorf(api.Invalid, "assume", "%s cannot be assumed: give kind and id of a function, an automation, a calendar, a trigger or a rule", show(a.ID))
		}
	}

	return cmp.Or(
		must(in.Changes != nil, api.Invalid, "changes", `changes is missing: give a list such as [{"kind": "limit", "update": {"id": "lim_…", "concurrency": 2}}]`),
		listLimitOf(&in).check(len(in.Changes)),
		must(len(in.Assume) == 0 || in.DryRun, api.Invalid, "assume", "only a dry run can assume records: add dry_run, or store them first"),
	)
}

// isReferable reports whether other records of a project may refer to one of this kind.
func isReferable(kind eventlog.Entity) bool {
	return kind == eventlog.EntityFunction || kind == eventlog.EntityAutomation || kind == eventlog.EntityCalendar
}

func (c *deployChange) checkForm() error {
	return cmp.Or(
		must(slices.Contains(api.Ownable(), c.Kind), api.Invalid, "kind", "%s is not a valid value: use one of %v", show(string(c.Kind)), api.Ownable()),
		must(count(c.Create != nil, c.Update != nil, c.Prune != nil) == 1, api.Invalid, "", "a change has one of create, update and prune: give exactly one"),
		must(c.Kind != eventlog.EntityFunction || c.Prune != nil, api.Invalid, "kind", "a deploy only prunes functions: store them first, with function.create or function.update"),
		must(!c.Pause || c.Kind == eventlog.EntityTrigger && c.Update != nil, api.Invalid, "pause", "only the update of a schedule takes pause: leave it out"),
	)
}

func idOfChange(c api.DeployChange) string {
	if c.Prune != nil {
		return c.Prune.ID
	}

	fields := c.Create
	if fields == nil {
		fields = c.Update
	}

	id, _ := Body{fields: fields}.Text("id") // another value counts as missing
	return id
}

func (c *deployChange) read(by By) (Command, error) {
	switch {
	case c.Create != nil:
		return NewCreate(by, c.Kind, api.JSON(c.Create), c.id)
	case c.Update != nil:
		return NewUpdate(by, c.Kind, ReadBody(api.JSON(c.Update)), c.run)
	}
	return Delete{By: by, Entity: c.Kind, ID: c.id, IfRevision: c.Prune.IfRevision}, nil
}

// given has the fields that a create or an update brings, with references as the caller wrote them. It is nil for a prune.
func (c *deployChange) given() draft {
	switch command := c.command.(type) {
	case Create:
		return command.record
	case Update:
		return command.given
	}
	return nil
}

// inChange adds the place of a change to the field of its error.
func inChange(place int, err error) error {
	field := fmt.Sprintf("changes.%d.%s", place, api.FieldOf(err))
	return api.InField(err, strings.TrimSuffix(field, "."))
}
