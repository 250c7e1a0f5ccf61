package query

import (
	"context"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// idByTaskID returns the newest item or run with the task id of an application, or "". The items of its messages have that
// id as their name, and keys such as ID/1. A task that retries itself has several, so its name would be ambiguous.
func (rd *Reader) idByTaskID(ctx context.Context, by Caller, entity eventlog.Entity, taskID string) (string, error) {
	jobs := selection{runs: entity == eventlog.EntityRun}

	var newest *projection.Entry
	err := rd.query(ctx, by, func(v *snapshot) {
		// Stored code may have a million keys with this prefix. collect then gives up.
		messages, _ := v.collect(jobs.that(func(e *projection.Entry) bool { return e.Name == taskID }), v.WithKey(taskID+"/"))
		newest = newestOf(jobs.order(), v.matching(jobs, slices.Values(messages)))
		if job := v.Job(runOfUUID(taskID)); job != nil && jobs.runs && newest == nil {
			newest = job.Entry()
		}

		for jobs.runs && newest != nil && newest.Repeated { // a rerun has no key
			rerun := newestOf(jobs.order(), v.all(jobs.retriesOf(newest.RunID())))
			if rerun == nil {
				break
			}
			newest = rerun
		}
	})
	if err != nil || newest == nil {
		return "", err
	}

	var isAllowed bool
	err = rd.Read(ctx, by, func(st *projection.State) {
		f := st.FunctionByRef(newest.Target, true)
		isAllowed = f != nil && f.IsTask() && by.Scope.CheckJob(st, &newest.Job) == nil
	})
	if err != nil || !isAllowed {
		return "", err
	}
	return jobs.idOf(newest), nil
}

// runOfUUID returns the id of the run that has a UUID as its task id without a message: see valstorm/celery/_task_id.py.
// It is "" for other text.
func runOfUUID(taskID string) string {
	bytes, err := hex.DecodeString(strings.ReplaceAll(taskID, "-", ""))

	var id ulid.ULID
	if err != nil || id.UnmarshalBinary(bytes) != nil {
		return ""
	}
	return eventlog.PrefixRun + id.String()
}

// newestOf returns a copy of the last entry in an order, or nil.
func newestOf(order projection.Order, all entries) (newest *projection.Entry) {
	for e := range all {
		if newest == nil || order.Place(&e.Job).Compare(order.Place(&newest.Job)) > 0 {
			newest = new(*e)
		}
	}
	return newest
}

// explainUnstarted returns the error for a task id that has no run. It returns nil if the id has no item either.
func (rd *Reader) explainUnstarted(ctx context.Context, by Caller, field, taskID string) error {
	item, err := rd.idByTaskID(ctx, by, eventlog.EntityItem, taskID)
	if err != nil || item == "" {
		return err
	}
	return api.Errorf(api.NotFound, field, "the task %q has not started, so it has no run: see item.get for %s", taskID, item)
}
