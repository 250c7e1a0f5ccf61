package query

import (
	"context"
	"maps"
	"math"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// Projects answers project.list.
func (rd *Reader) Projects(ctx context.Context, by Caller, _ api.ReadInput) (api.Projects, error) {
	owners, err := rd.ownersOfDefinitions(ctx, by)
	if err != nil {
		return api.Projects{}, err
	}

	isOwned := func(t *projection.Trigger) bool { return t.Applied != nil }
	ofTriggers, err := scanTriggers(ctx, rd, by, projection.Cursor{}, math.MaxInt, isOwned, func(t *projection.Trigger, _ *projection.State) string { return t.Applied.Project })
	for _, project := range ofTriggers {
		owners[project] = true
	}
	return api.Projects{Projects: slices.Sorted(maps.Keys(owners))}, err
}

// ownersOfDefinitions leaves out the schedules, of which there may be very many.
func (rd *Reader) ownersOfDefinitions(ctx context.Context, by Caller) (owners map[string]bool, _ error) {
	err := rd.Read(ctx, by, func(st *projection.State) {
		owners = map[string]bool{}
		for _, entity := range api.Ownable() {
			if entity == eventlog.EntityTrigger {
				continue
			}
			for _, r := range st.Records(entity) {
				owners[access.Owner(r)] = true
			}
		}
	})

	delete(owners, "")
	return owners, err
}

// CheckProject fails if the project of a request owns no record. An empty list would hide a typing error.
func (rd *Reader) CheckProject(ctx context.Context, by Caller) error {
	project := by.Scope.Project
	owners, err := rd.ownersOfDefinitions(ctx, by)
	if err != nil || owners[project] {
		return err
	}

	isOwned := func(t *projection.Trigger) bool { return access.Owner(t) == project }
	found, err := scanTriggers(ctx, rd, by, projection.Cursor{}, 1, isOwned, func(*projection.Trigger, *projection.State) struct{} { return struct{}{} })
	if err != nil || len(found) > 0 {
		return err
	}
	return api.Errorf(api.NotFound, api.FieldProject, "there is no project %q: apply it first, or see project.list", api.Cut(project, api.NameLengthMax))
}

// AttentionInProject returns the entries that concern the project of a request. It does not change the list.
//
// An entry about no project, such as a failed backup, concerns all of them. It stays, without its payload.
func (rd *Reader) AttentionInProject(by Caller, all []api.Attention) (entries []api.Attention, _ error) {
	if by.Scope.Project == "" {
		return all, nil
	}

	err := rd.scheduler.Look(func(st *projection.State) {
		entries = []api.Attention{}
		for _, a := range all {
			target := a.Function.ID + a.Automation.ID
			hasWork := target != "" && by.Scope.CheckTarget(st, target) == nil
			hasOrigin := by.Scope.InProject(st, st.Find(eventlog.EntityTrigger, a.Trigger.ID)) || by.Scope.InProject(st, st.Find(eventlog.EntityRule, a.Rule.ID))
			isOfAll := target == "" && a.Trigger.ID == "" && a.Rule.ID == ""

			if !hasWork {
				a.Detail = ""
				a.Group = nil
			}
			if hasWork || hasOrigin || isOfAll {
				entries = append(entries, a)
			}
		}
	})
	return entries, err
}
