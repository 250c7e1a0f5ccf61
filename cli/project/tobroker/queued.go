package tobroker

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/cli/project/application"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

const (
	handlesFailure = "it handles a failure in Belfry"
	hasSecret      = "it has a secret or a confidential argument, which the other broker would store in plain text"
)

// queued is an item or a run of the application.
type queued struct {
	application.Job
	function        eventlog.Ref
	refusal         string // why it stays
	endsWithPauseOf string // the id of the schedule whose pause cancels it
}

// Stay counts the jobs of a function that stay in Belfry for one reason.
type Stay struct {
	Function string `json:"function"`
	Reason   string `json:"reason"`
	Count    int    `json:"count"`
}

// moveQueued makes one pass over all queued work. The items go in the order in which Belfry would start them.
func (m *Move) moveQueued(ctx context.Context) error {
	if err := m.moveRuns(ctx, ""); err != nil {
		return err
	}

	filter := api.ItemList{List: strongPages(), ItemFilter: api.ItemFilter{Status: api.Queued}, Order: api.OrderDue}
	for item, err := range m.cfg.Belfry.Items().All(ctx, filter) {
		if err == nil && item.Run == "" {
			err = m.add(ctx, m.ofItem(&item))
		}
		if err != nil {
			return err
		}
	}
	return m.flush(ctx)
}

// moveRuns moves the queued runs of a schedule, or all of them for "". They include the items that wait for a retry.
func (m *Move) moveRuns(ctx context.Context, schedule string) error {
	filter := api.RunList{List: strongPages(), Status: api.Queued, Trigger: schedule, Data: true}
	for run, err := range m.cfg.Belfry.AllRuns(ctx, filter) {
		if err != nil {
			return err
		}

		job, err := m.ofRun(ctx, &run)
		if err != nil {
			return err
		}
		if err := m.add(ctx, job); err != nil {
			return err
		}
	}
	return m.flush(ctx)
}

func (m *Move) ofItem(item *api.Item) queued {
	job := queued{function: item.Function, Job: application.Job{
		Run: eventlog.RunOfItem(item.ID), Pool: item.Pool, Priority: item.Priority, Data: item.Data, DataFrom: item.DataFrom,
		ScheduledFor: item.RunDateTime, Due: item.RunDateTime,
	}}

	switch {
	case item.CreatedBy == eventlog.System && item.Rule.ID == "":
		job.refusal = handlesFailure
	case len(item.Masked) > 0:
		job.refusal = hasSecret
	}
	return job
}

func (m *Move) ofRun(ctx context.Context, run *api.Run) (queued, error) {
	job := queued{function: run.Function, Job: application.Job{
		Run: run.ID, Pool: run.Pool, Priority: run.Priority, Data: run.Data, DataFrom: run.DataFrom, IsRerun: run.RetryOf != "",
		ScheduledFor: run.ScheduledFor, Due: cmp.Or(run.RetryAt, run.ScheduledFor),
	}}
	if run.Source.Kind == "trigger" && !run.Manual && run.Attempt == 0 {
		job.endsWithPauseOf = run.Source.ID
	}

	_, stays := m.staying[run.ID]
	mayHaveDetails := run.Attempt > 0 || run.RetryOf != ""
	if mayHaveDetails && !stays && m.records.moves(run.Function.ID) {
		whole, err := m.cfg.Belfry.GetRun(ctx, run.ID) // lists leave the steps out
		if err != nil {
			return job, err
		}
		run = &whole
	}
	job.Steps = run.Steps

	switch {
	case run.Handles != nil:
		job.refusal = handlesFailure
	case run.CalledBy != nil:
		job.refusal = "another run has called it, and waits for its result"
	case run.Waiting != nil:
		job.refusal = "it waits in a step, which only Belfry can continue"
	case len(run.Masked) > 0:
		job.refusal = hasSecret
	}
	return job, nil
}

// add takes any job, and puts it into the batch if it may move.
func (m *Move) add(ctx context.Context, job queued) error {
	m.read++

	f, isMovable := m.records.movable[job.function.ID]
	refusal := m.records.refusals[job.function.ID]
	if _, stays := m.staying[job.Run]; stays || !isMovable && refusal == "" {
		return nil
	}

	job.Task = f.Task.Name
	job.Pool = cmp.Or(job.Pool, f.Task.CodePool, f.Pool)
	job.refusal = cmp.Or(refusal, job.refusal)
	if job.refusal == "" {
		if err := m.download(ctx, &job); err != nil {
			return err
		}
	}
	if job.refusal != "" {
		m.stay(job)
		return nil
	}

	m.batch = append(m.batch, job)
	if len(m.batch) < m.cfg.BatchSize && len(job.Files) == 0 { // memory has the files of one job at a time
		return nil
	}
	return m.flush(ctx)
}

func (m *Move) download(ctx context.Context, job *queued) error {
	job.Files = map[string][]byte{}
	for _, id := range eventlog.UploadsIn(job.Data) {
		var content bytes.Buffer
		_, err := m.cfg.Belfry.DownloadFile(ctx, id, &content)
		if api.Is(err, api.NotFound) {
			job.refusal = "the file of its large arguments is gone"
			return nil
		}
		if err != nil {
			return err
		}

		job.Files[id] = content.Bytes()
	}
	return nil
}

func (m *Move) stay(job queued) {
	id := job.Run
	job.Job = application.Job{} // its data may be large
	m.staying[id] = job
}

func summarize(staying map[string]queued) []Stay {
	counts := map[Stay]int{}
	for _, job := range staying {
		counts[Stay{Function: job.function.Name, Reason: job.refusal}]++
	}

	stays := slices.SortedFunc(maps.Keys(counts), func(a, b Stay) int {
		return cmp.Or(cmp.Compare(a.Function, b.Function), cmp.Compare(a.Reason, b.Reason))
	})
	for n, stay := range stays {
		stays[n].Count = counts[stay]
	}
	return stays
}
