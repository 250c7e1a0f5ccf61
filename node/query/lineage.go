package query

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/query/family"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/record/title"
	"github.com/belfryhq/belfry/projection"
)

// Lineage answers run.family.
func (rd *Reader) Lineage(ctx context.Context, by Caller, in api.Lineage) (any, error) {
	if err := checkLineage(in); err != nil {
		return nil, err
	}

	source, err := rd.lineageSource(ctx, by)
	if err != nil {
		return nil, err
	}

	var job *projection.Job
	var relatives family.Family
	err = rd.query(ctx, by, func(v *snapshot) {
		source.Snapshot = v.Snapshot
		source.Begins = v.begins.Mark
		source.WorkOf = v.works().of
		source.IsLate = halfwayTo(ctx)

		job = findMember(source, in.ID)
		if job != nil && source.Allows(job) {
			relatives = family.Of(source, job, in)
		}
	})
	if err != nil {
		return nil, err
	}
	if job == nil {
		return nil, api.Errorf(api.NotFound, "id", "there is no run, item, task or group with the id %q%s: see run.list",
			api.Cut(in.ID, api.NameLengthMax), rd.beginning().orEnded(eventlog.EntityRun))
	}

	return rd.nameFamily(ctx, by, job, relatives)
}

// halfwayTo returns a function that says whether half of the time to the deadline has passed. A part of a huge family is more
// useful than a timeout, and the rest of the time is for its layout.
func halfwayTo(ctx context.Context) func() bool {
	deadline, hasDeadline := ctx.Deadline()
	halfway := deadline.Add(-time.Until(deadline) / 2)

	return func() bool { return hasDeadline && time.Now().After(halfway) || ctx.Err() != nil }
}

func checkLineage(in api.Lineage) error {
	if in.ID == "" {
		return api.Errorf(api.Invalid, "id", "id is missing: give the id of a run, an item, a task or a group")
	}
	if len(in.Pages) > api.LineagePagesMax {
		return api.Errorf(api.Invalid, "pages", "pages has %d entries: open at most %d folded rows", len(in.Pages), api.LineagePagesMax)
	}

	for _, page := range in.Pages {
		if page < 1 {
			return api.Errorf(api.Invalid, "pages", "pages has a number below 1: count pages from 1")
		}
	}
	return nil
}

// lineageSource returns the part of a source that comes from the state.
func (rd *Reader) lineageSource(ctx context.Context, by Caller) (source family.Source, err error) {
	source.Allowed, err = rd.allowedTargets(ctx, by)
	if err != nil {
		return source, err
	}

	source.Tasks = map[string]string{}
	err = rd.Read(ctx, by, func(st *projection.State) {
		for _, r := range st.Records(eventlog.EntityFunction) {
			if f := r.(*projection.Function); f.IsTask() {
				source.Tasks[f.ID] = cmp.Or(f.Task.Name, f.Name)
			}
		}
	})
	return source, err
}

// findMember returns the job with an id, or else a job in the canvas that has the id; nil if there is neither. It prefers
// one that the caller may see.
func findMember(source family.Source, id string) (found *projection.Job) {
	if strings.HasPrefix(id, eventlog.PrefixRun) || strings.HasPrefix(id, eventlog.PrefixItem) {
		if job := source.JobOf(id); job != nil {
			return job
		}
	}

	for _, other := range []string{source.MessageWith(id), runOfUUID(id)} {
		if job := source.JobOf(other); job != nil {
			return job
		}
	}

	// The newest message is nearest to a result that was not sent.
	for _, member := range slices.Backward(slices.Collect(source.InCanvas(id))) {
		found = cmp.Or(source.JobOf(member), found)
		if found != nil && source.Allows(found) || source.IsLate() {
			break
		}
	}
	return found
}

// nameFamily adds what the state and the log know. It fails if the caller's token is not for the job that was asked for.
func (rd *Reader) nameFamily(ctx context.Context, by Caller, asked *projection.Job, family family.Family) (any, error) {
	message, err := rd.messageOf(ctx, by, family.First)
	if err != nil {
		return nil, err
	}

	var refusal error
	err = rd.Read(ctx, by, func(st *projection.State) {
		refusal = by.Scope.CheckJob(st, asked)
		family.Origin = originOf(family.First, message, st)

		for n, job := range family.Jobs {
			nameRow(&family.Rows[n], job, st)
		}
	})
	if err = cmp.Or(err, refusal); err != nil {
		return nil, err
	}
	return family.LineageView, nil
}

func nameRow(row *api.LineageRow, job *projection.Job, st *projection.State) {
	if job != nil {
		row.Title = title.Of(job, st)
		row.Function, row.Automation = record.Target(st, job.Target)
		row.Rule = refTo(st, eventlog.EntityRule, job.Rule)
	} else if f, _ := st.Named(eventlog.EntityFunction, row.Title).(*projection.Function); f != nil {
		row.Function = eventlog.Ref{ID: f.ID, Name: f.Name}
	}
}

// messageOf returns the event of the message from which a rule has made a job. It returns nil for another job, after
// pruning, and for a token that is only for some functions.
func (rd *Reader) messageOf(ctx context.Context, by Caller, job *projection.Job) (*eventlog.Event, error) {
	if job == nil || job.Rule == "" || job.CreatedIn() == 0 || by.Scope.IsLimited() {
		return nil, nil
	}

	commit, kept, err := rd.Commit(ctx, job.CreatedIn())
	if err != nil || !kept {
		return nil, err
	}

	events, err := eventlog.Decode(commit.Body)
	if err != nil {
		return nil, LogError(err)
	}

	creates := func(effect eventlog.Effect) bool { return effect.Did == eventlog.DidCreate && effect.Item == job.ID }
	for n, e := range events {
		if sent, ok := e.Data.(*eventlog.MessageSent); ok && slices.ContainsFunc(sent.Effects, creates) {
			return &events[n], nil
		}
	}
	return nil, nil
}

func originOf(job *projection.Job, message *eventlog.Event, st *projection.State) (origin api.LineageOrigin) {
	if job == nil {
		return origin
	}

	origin.Trigger = refTo(st, eventlog.EntityTrigger, job.Trigger)
	origin.Rule = refTo(st, eventlog.EntityRule, job.Rule)

	user := job.Live.CreatedBy
	if message != nil {
		sent := message.Data.(*eventlog.MessageSent)
		origin.Subject = sent.Subject
		origin.Hook = refTo(st, eventlog.EntityHook, sent.Hook)
		user = message.Actor
	}

	if user != eventlog.System && origin.Hook.ID == "" {
		origin.User = refTo(st, eventlog.EntityUser, user)
	}
	return origin
}

// refTo has no name if the record was deleted, and is empty without an id.
func refTo(st *projection.State, entity eventlog.Entity, id string) eventlog.Ref {
	if r := st.Find(entity, id); r != nil {
		return eventlog.Ref{ID: id, Name: r.Header().Name}
	}
	return eventlog.Ref{ID: id}
}
