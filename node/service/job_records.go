package service

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// readAheadMax bounds the data and results, in bytes, that are read for one page.
const readAheadMax = 4 * api.PageBytesMax

// jobRecords shows the items or the runs of a list.
type jobRecords struct {
	reader *reader
	r      *request
	log    eventlog.Log
	match  func(*projection.Job) bool
	record func(*projection.Job, *projection.State) record.Record
}

func (rd *reader) jobRecords(r *request, match func(*projection.Job) bool, record func(*projection.Job, *projection.State) record.Record) *jobRecords {
	return &jobRecords{reader: rd, r: r, log: eventlog.NewCached(rd.log), match: match, record: record}
}

// show is lister.show.
func (j *jobRecords) show(ctx context.Context, places []projection.Cursor) ([]record.Record, error) {
	records, ended := make([]record.Record, len(places)), map[int]projection.Job{}
	open, err := j.reader.read(ctx, j.r, func(st *projection.State) {
		clear(records) // a view may be called again
		clear(ended)
		for n, at := range places {
			switch job := st.Job(at.ID); {
			case job == nil || !j.match(job):
			case job.Live == nil:
				ended[n] = *job
			default:
				records[n] = j.record(job, st)
			}
		}
	})
	if err != nil {
		return nil, err
	}
	if len(ended) == 0 {
		return records, nil
	}
	if enough, err := j.readEnded(ctx, ended, open); err != nil {
		return nil, err
	} else if enough > 0 {
		return j.show(ctx, places[:min(enough, len(places)-1)])
	}
	_, err = j.reader.scheduler.Read(ctx, func(st *projection.State) {
		for n, job := range ended {
			records[n] = j.record(&job, st)
		}
	})
	return records, err
}

// readEnded reads the whole records of jobs from the log, in the order of their creation: neighbours often share
// a commit, which may hold a thousand others. If they are more than readAheadMax, it stops and returns how many are
// enough for a page.
func (j *jobRecords) readEnded(ctx context.Context, ended map[int]projection.Job, open scheduler.OpenCommits) (enough int, _ error) {
	byCreation := slices.SortedFunc(maps.Keys(ended), func(a, b int) int {
		return cmp.Or(cmp.Compare(ended[a].Created, ended[b].Created), cmp.Compare(a, b))
	})
	size := 0
	for read, n := range byCreation {
		if size > readAheadMax {
			return 1 + read*api.PageBytesMax/size, nil
		}
		job, err := readEnded(ctx, j.log, ended[n], open)
		if err != nil {
			return 0, err
		}
		ended[n] = job
		size += job.Size()
	}
	return 0, nil
}
