package project

import (
	"cmp"
	"context"
	"encoding/json/v2"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// deploy has the changes that go through project.deploy: all but the creates and updates of functions.
type deploy struct {
	belfry     Belfry
	pairing    *pairing
	allow      []api.Hazard
	allowSplit bool
	all        []*Change // with the functions

	commits [][]group // one, unless the deploy is too large; set by check
	faults  Faults
}

// storesFunction reports whether a change precedes the commit. Code is too large for it.
func (c *Change) storesFunction() bool {
	return c.Kind == eventlog.EntityFunction && c.Action != Delete
}

// check has Belfry try the deploy. It sets the outcome of each change, and adds the refusals to d.faults. It calls progress
// after each part.
func (d *deploy) check(ctx context.Context, progress func(done, all int)) error {
	own := slices.DeleteFunc(slices.Clone(d.all), (*Change).storesFunction)
	groups := inGroups(own, d.allowSplit)
	if len(groups) == 0 && !slices.ContainsFunc(d.all, (*Change).losesName) {
		return nil
	}

	if err := d.checkRuleCount(); err != nil {
		return err
	}

	done := 0
	err := inHalves(groups, func(groups []group) error {
		changes := slices.Concat(groups...)
		response, err := d.ask(ctx, changes, true)
		if err != nil {
			return err
		}

		if len(groups) > 0 {
			d.commits = append(d.commits, groups)
			done += len(changes)
			progress(done, len(own))
		}
		return d.takeDryRun(changes, response)
	})

	return cmp.Or(err, d.checkRuleCount()) // now it is known which rules stay
}

// checkRuleCount refuses too many rules. The dry run of one commit does not know those that an earlier one creates.
func (d *deploy) checkRuleCount() error {
	rules := group(d.all).addedRules()
	for _, r := range d.pairing.records.all {
		if r.entity == eventlog.EntityRule {
			rules++
		}
	}

	if rules > api.RulesMax {
		return Faults{faultf(manifest, 0, api.TooLarge, "there would be %d rules, more than %d: delete some, or let one rule serve many records by its key", rules, api.RulesMax)}
	}
	return nil
}

// store sends the changes of some commits that are not stored yet, and calls stored with the changes of each.
func (d *deploy) store(ctx context.Context, commits [][]group, stored func([]*Change)) error {
	for _, groups := range commits {
		err := inHalves(groups, func(groups []group) error { // live work may have added events since the dry run
			changes := slices.DeleteFunc(slices.Concat(groups...), func(c *Change) bool { return c.committed })
			if len(changes) == 0 {
				return nil
			}

			response, err := d.ask(ctx, changes, false)
			if err != nil {
				return err
			}

			takeStored(changes, response)
			stored(changes)
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// partChangesMin is the number of changes up to which a part is always tried. A few large changes say nothing about the others.
const partChangesMin = 100

// inHalves sends groups together, or in parts that Belfry does not find too large.
func inHalves(groups []group, send func([]group) error) error {
	h := halver{send: send, changesMax: math.MaxInt}
	return h.sendAll(groups)
}

// halver is one call of inHalves.
type halver struct {
	send func([]group) error
	// changesMax keeps it from sending parts that are about as large as a refused one. A refusal costs Belfry a whole decision.
	changesMax int
}

func (h *halver) sendAll(groups []group) error {
	if changes := len(slices.Concat(groups...)); changes <= h.changesMax || len(groups) == 1 {
		err := h.send(groups)
		if !api.Is(err, api.TooLarge) || len(groups) == 0 {
			return err
		}
		h.changesMax = max(changes*3/4, partChangesMin)
	}

	if len(groups) == 1 {
		first := groups[0][0]
		return Faults{faultf(first.File, 0, api.TooLarge, "%s and the %d records that change with it are too large for one commit: apply these changes in several steps, or add --allow-split",
			describe(first.Kind, first.Name), len(groups[0])-1)}
	}

	if err := h.sendAll(groups[:len(groups)/2]); err != nil {
		return err
	}
	return h.sendAll(groups[len(groups)/2:])
}

func (d *deploy) ask(ctx context.Context, changes []*Change, dryRun bool) (response api.Deployed, _ error) {
	if len(changes) > api.DeployChangesMax {
		return response, api.Errorf(api.TooLarge, "changes", "too many changes")
	}

	request := api.Deploy{Allow: d.allow, DryRun: dryRun}
	for _, c := range changes {
		request.Changes = append(request.Changes, c.asDeployed(d.pairing))
	}
	if dryRun {
		request.Assume = d.assumptions(changes)
	}

	raw, err := d.belfry.Ask(ctx, "project", "deploy", request)
	if err != nil {
		return response, refusalAmong(changes, err)
	}

	err = json.Unmarshal(raw, &response)
	if err != nil || len(response.Results) != len(changes) {
		return response, api.Errorf(api.Internal, "", "the response to the deploy cannot be read: use the same version of belfry as the server")
	}
	return response, nil
}

func (c *Change) asDeployed(m *pairing) api.DeployChange {
	if c.Action == Delete {
		return api.DeployChange{Kind: c.Kind, Prune: &api.Delete{ID: c.ID, IfRevision: &c.before.Revision}}
	}

	request := maps.Clone(c.request)
	if request["applied"] == nil { // the dry run must be at least as large as the commit
		placeholders := map[string]string{}
		for _, field := range c.pair.settable() {
			placeholders[field] = hashOf(nil)
		}
		request["applied"] = api.JSON(api.Applied{Project: m.project.Name, File: c.File, Was: c.formerNames(), Sent: essentials(c.pair.wanted), Stored: placeholders})
	}

	if request["if_revision"] == nil {
		return api.DeployChange{Kind: c.Kind, Create: request}
	}
	return api.DeployChange{Kind: c.Kind, Update: request, Pause: c.endsTimedPause}
}

// assumptions tell the dry run of some changes what apply stores before them.
func (d *deploy) assumptions(changes []*Change) (assumed []api.Assumed) {
	own := map[string]*Change{}
	needed := map[string]bool{}
	for _, c := range changes {
		own[c.ID] = c
		for _, id := range targets(c.request) {
			needed[id] = true
		}
	}

	isPruned := func(id string) bool { return own[id] != nil && own[id].Action == Delete }

	// Most parts of a large deploy prune no target. Each would otherwise read the references of all other changes.
	prunesTarget := slices.ContainsFunc(changes, func(c *Change) bool { return c.stage() == stageLast })

	for _, c := range d.all {
		switch {
		case own[c.ID] != nil, c.Stays != "":
		case prunesTarget && isPruned(c.droppedHandler()):
			assumed = append(assumed, api.Assumed{Kind: c.Kind, ID: c.ID, Name: c.Name, DropsOnFailure: true})
		case c.Action == Create && needed[c.ID], c.storesFunction() && c.losesName():
			assumed = append(assumed, api.Assumed{Kind: c.Kind, ID: c.ID, Name: c.Name})
		case c.Kind == eventlog.EntityRule && c.Action == Delete, prunesTarget && c.startsWork() && slices.ContainsFunc(targets(c.oldFields()), isPruned):
			assumed = append(assumed, api.Assumed{Kind: c.Kind, ID: c.ID})
		}
	}
	return assumed
}

func (d *deploy) takeDryRun(changes []*Change, response api.Deployed) error {
	for n, c := range changes {
		result := response.Results[n]
		c.Stays = result.Stays

		var err error
		if result.Error != nil {
			err = c.refusal(result.Error)
		} else if c.Action != Delete {
			err = c.accept(result.Record, d.pairing)
		}

		if err := d.faults.take(err); err != nil {
			return err
		}
	}

	for _, impact := range d.withPlannedCode(changes, response.Impacts) {
		c := withID(impact.ID, changes, d.all)
		c.addImpact(impact)

		if impact.Hazard != "" && !slices.Contains(d.allow, impact.Hazard) {
			d.faults = append(d.faults, faultf(c.File, 0, api.Conflict, "%s, or add --%s", impact.Message, strings.ReplaceAll(string(impact.Hazard), "_", "-")))
		}
	}
	return nil
}

// takeStored replaces what the dry run has found, since live work has gone on.
func takeStored(changes []*Change, response api.Deployed) {
	for n, c := range changes {
		c.Stays = response.Results[n].Stays
		c.Impacts = nil
		c.committed = true
		c.takeNote(response.Results[n].Record)
	}

	for _, impact := range response.Impacts {
		withID(impact.ID, changes).addImpact(impact)
	}
}

// withID searches lists in their order. If none has the id, it returns the first change of the last list.
func withID(id string, lists ...[]*Change) *Change {
	for _, changes := range lists {
		if n := slices.IndexFunc(changes, func(c *Change) bool { return c.ID == id }); n >= 0 {
			return changes[n]
		}
	}
	return lists[len(lists)-1][0]
}

func (c *Change) addImpact(impact api.Impact) {
	line := impact.Message
	if advice := strings.LastIndex(line, ": "); impact.Hazard != "" && advice > 0 { // the user has decided against it
		line = line[:advice]
	}

	if !slices.Contains(c.Impacts, line) {
		c.Impacts = append(c.Impacts, line)
	}
}

// refusalAmong turns the error of a deploy into Faults, if it concerns one of the changes.
func refusalAmong(changes []*Change, err error) error {
	field := api.FieldOf(err)
	place, rest, _ := strings.Cut(strings.TrimPrefix(field, "changes."), ".")

	if n, unreadable := strconv.Atoi(place); unreadable == nil && n < len(changes) {
		var faults Faults
		if other := faults.take(changes[n].refusal(api.InField(err, rest))); other != nil {
			return other
		}
		return faults
	}

	switch {
	case field == "allow":
		return Faults{faultf(manifest, 0, api.Conflict, "live work has changed since the plan was made: run apply again")}
	case api.Is(err, api.UpgradePending):
		return fmt.Errorf("this belfry apply needs its own release on all nodes; until the upgrade is complete, use the previous one: %w", err)
	}
	return err
}
