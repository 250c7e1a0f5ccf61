package project

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/node/api"
)

// Code is live before the commit, and for good after an interrupted apply. It must not call an automation that is still
// missing, or a new function that has no limit yet.

// neededEarly returns the parts of the commit that precede changed code: the new functions of each limit, and the automations
// with a new name. Both are empty unless that code has one of the new names. One is enough, since these records may call each other.
func neededEarly(changes []*Change) (limits map[*Change][]string, automations []*Change) {
	var names []string
	created := map[string]bool{}
	for _, c := range changes {
		switch {
		case c.Kind == eventlog.EntityFunction && c.Action == Create:
			created[c.ID] = true
			names = append(names, c.Name)
		case c.Kind == eventlog.EntityAutomation && c.Action != Delete && (c.Action == Create || c.losesName()):
			automations = append(automations, c)
			names = append(names, c.Name)
		}
	}

	limits = map[*Change][]string{}
	for _, c := range changes {
		for _, id := range targets(c.request) {
			if c.Kind == eventlog.EntityLimit && created[id] {
				limits[c] = append(limits[c], id)
			}
		}
	}

	callsNew := func(c *Change) bool { return c.mentionsAny(names) }
	if len(limits)+len(automations) == 0 || !slices.ContainsFunc(functionsAmong(changes, Update, Adopt), callsNew) {
		return nil, nil
	}
	return limits, automations
}

// literals returns the strings in the code that the change stores.
func (c *Change) literals() map[string]bool {
	var files map[string]string
	_ = json.Unmarshal(c.request["files"], &files) // most have none

	return script.Literals(textOf(c.request["code"]), files)
}

func (c *Change) mentionsAny(names []string) bool {
	literals := c.literals()
	return slices.ContainsFunc(names, func(name string) bool { return literals[name] })
}

// limitEarly adds new functions to the limit of a change, or creates the limit with them alone. The commit completes the change.
func (c *Change) limitEarly(ctx context.Context, belfry Belfry, functions []string) error {
	var refs []jsontext.Value
	for _, id := range append(targets(c.oldFields()), functions...) {
		refs = append(refs, refTo(id))
	}

	request := maps.Clone(c.request)
	if c.before != nil {
		request = api.Fields{"id": request["id"], "if_revision": request["if_revision"], "applied": api.JSON(c.before.Applied)}
	}
	request["functions"] = api.JSON(refs)

	// With these hashes, the next apply takes the list for that of an earlier release.
	var applied api.Applied
	_ = json.Unmarshal(request["applied"], &applied) // it was just written
	if applied.Sent != nil && applied.Stored != nil {
		applied.Sent["functions"] = hashOf(refs)
		applied.Stored["functions"] = hashOf(refs)
		request["applied"] = api.JSON(applied)
	}

	response, err := belfry.Ask(ctx, string(c.Kind), c.verb(), request)
	if err != nil {
		return c.refusal(err)
	}

	stored, err := decodeRecord(c.Kind, response)
	if err != nil {
		return err
	}

	c.request["if_revision"] = api.JSON(stored.Revision)
	return nil
}
