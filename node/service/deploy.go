package service

import (
	"cmp"
	"context"
	"maps"
	"regexp"
	"slices"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/script"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// deploys carries out project.deploy.
type deploys struct {
	scheduler *scheduler.Scheduler
	reader    *query.Reader
	changer   *changer
}

func (h *deploys) deploy(ctx context.Context, r *request, in api.Deploy) (any, error) {
	c, err := h.newDeploy(ctx, r, in)
	if err != nil {
		return nil, err
	}

	records := make([]record.Record, len(in.Changes))
	see := func(st *projection.State) {
		for n, id := range c.IDs() {
			records[n] = query.RecordIn(st, in.Changes[n].Kind, id)
		}
	}

	if in.DryRun {
		err = h.dryRun(ctx, r, c, see)
	} else {
		err = h.store(ctx, r, c, see)
	}
	if err != nil {
		return nil, err
	}

	return h.response(ctx, r, in, *c.Outcome, records), nil
}

func (h *deploys) newDeploy(ctx context.Context, r *request, in api.Deploy) (command.Deploy, error) {
	c, err := command.NewDeploy(h.changer.by(r), in, h.scheduler.Rulebook(), h.changer.newRunID)

	// The log verifier of an earlier release objects to the states between the events of a deploy.
	err = cmp.Or(err, h.scheduler.CheckLeader(), h.scheduler.CheckLevel(eventlog.LevelRuns))
	if err != nil {
		return c, err
	}

	c.Mentions, err = h.mentions(ctx, in, c.IDs())
	return c, err
}

func (h *deploys) dryRun(ctx context.Context, r *request, c command.Deploy, see scheduler.View) error {
	var tooLarge error
	err := h.changer.dryRun(ctx, r, func(st *projection.State) {
		st, tooLarge = c.DryRun(st)
		see(st)
	})
	return cmp.Or(err, tooLarge)
}

func (h *deploys) store(ctx context.Context, r *request, c command.Deploy, see scheduler.View) error {
	answer, past, err := h.changer.do(ctx, r, see, c)
	if err != nil {
		return err
	}

	if len(past) > 0 { // a duplicate gets the records as they are now
		return h.scheduler.Read(ctx, see)
	}
	return answer.Results[0].Err
}

// response adds the records to the outcome. The outcome of a duplicate request is empty.
func (h *deploys) response(ctx context.Context, r *request, in api.Deploy, outcome api.Deployed, records []record.Record) api.Deployed {
	if outcome.Results == nil {
		outcome.Results = make([]api.DeployResult, len(records))
	}

	for n, rec := range records {
		result := &outcome.Results[n]
		if rec == nil || result.Error != nil {
			continue
		}

		if in.Changes[n].Prune != nil {
			result.Stays = cmp.Or(result.Stays, "it is still in use")
			continue
		}

		if a, is := rec.(*api.Automation); is {
			a.Note = automationNote(ctx, h.scheduler, h.reader, r, a)
		}

		rec = h.reader.InWords(rec)
		h.noteMissingData(rec)
		result.Record = api.JSON(rec)
	}

	return outcome
}

// noteMissingData checks a record against a function from outside its project.
func (h *deploys) noteMissingData(rec record.Record) {
	var f *projection.Function
	_ = h.scheduler.Look(func(st *projection.State) { f = functionOf(st, rec) }) // it is stored, with or without a note

	if f != nil && !inSameProject(f.Applied, useOf(rec).applied) {
		h.changer.signatures.noteMissingData(rec, f)
	}
}

// mentions searches the code of open runs, and of pruned functions, for the names that a deploy takes away. It holds the lock
// of the state for one version at a time, since each may have hundreds of KiB.
func (h *deploys) mentions(ctx context.Context, in api.Deploy, ids []string) (found []command.Mention, err error) {
	var names map[string][]string
	var open map[string][]int
	pruned := map[string][]int{}

	err = h.scheduler.Read(ctx, func(st *projection.State) {
		names = vanishingNames(st, in, ids)
		open = st.VersionsInUse()

		for _, id := range ids {
			if f := st.FunctionByRef(id, true); f != nil {
				pruned[id] = []int{f.Version}
			}
		}
	})
	if err != nil || len(names) == 0 {
		return nil, err
	}

	targets := slices.Sorted(maps.Keys(names))
	search := func(versions map[string][]int, isOpen bool) {
		for _, caller := range slices.Sorted(maps.Keys(versions)) {
			for _, version := range versions[caller] {
				var v projection.Version
				err = cmp.Or(err, h.scheduler.Look(func(st *projection.State) { v = st.Version(caller, version) }))

				literals := script.Literals(v.Code, v.Files)
				for _, target := range targets {
					if slices.ContainsFunc(names[target], func(name string) bool { return literals[name] }) {
						found = append(found, command.Mention{Caller: caller, Target: target, Open: isOpen, UsesClient: usesClient(v)})
					}
				}
			}
		}
	}

	search(open, true)
	search(pruned, false)
	return found, err
}

// importsClient finds an import of valstorm.client.
var importsClient = regexp.MustCompile(`valstorm(\.| import .*)client`)

func usesClient(v projection.Version) bool {
	return slices.ContainsFunc(append(slices.Collect(maps.Values(v.Files)), v.Code), importsClient.MatchString)
}

// vanishingNames returns the names of the functions and automations that a deploy prunes or renames, by id.
func vanishingNames(st *projection.State, in api.Deploy, ids []string) map[string][]string {
	names := map[string][]string{}
	note := func(kind eventlog.Entity, id, nextName string) {
		r := st.Find(kind, id)
		if r == nil || r.Header().Name == nextName || kind != eventlog.EntityFunction && kind != eventlog.EntityAutomation {
			return
		}

		names[id] = []string{r.Header().Name}
		if nextName == "" {
			names[id] = append(names[id], command.FormerNames(r)...)
		}
	}

	for _, a := range in.Assume {
		note(a.Kind, a.ID, a.Name)
	}

	for n, change := range in.Changes {
		var name string
		_ = json.Unmarshal(change.Update["name"], &name) // the decision refuses another value

		if change.Prune != nil || name != "" {
			note(change.Kind, ids[n], name)
		}
	}
	return names
}
