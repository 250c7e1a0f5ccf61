package service

import (
	"context"
	"hash/fnv"
	"slices"
	"strconv"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

const (
	// retryChunk is how many runs are repeated at once. Each has to be read from the log first.
	retryChunk = 250
	// retryBytes bounds the data and results, in bytes, that are read for one chunk.
	retryBytes = 4 << 20
)

// retryMany is a bulkChange that repeats the runs that match a filter. A run that another one repeats already is left out:
// that one counts in its place. So two requests never repeat the same run.
type retryMany struct {
	runs  *runs
	r     *request
	in    api.RetryMany
	exact bool            // all runs of the status that the request names
	found api.RetriedMany // Repeated and Deleted are of the last look
}

func (h *runs) retryMany(ctx context.Context, r *request, in api.RetryMany) (any, error) {
	if err := checkRetryMany(in); err != nil {
		return nil, err
	}
	exact := in.Status != ""
	if !exact {
		in.Status = api.Failed
	}
	m := &retryMany{runs: h, r: r, in: in, exact: exact}
	b := bulk{scheduler: h.scheduler, changer: h.changer, r: r, of: m, dryRun: in.DryRun, until: in.Seq}
	matched, changed, err := b.carryOut(ctx)
	if err != nil {
		return nil, err
	}
	answer := m.found
	if answer.Matched, answer.Retried = matched-answer.Done, changed; in.DryRun {
		answer.Seq = b.until
	} else {
		answer.Batch = formatBatch(m.batch())
	}
	return answer, nil
}

func checkRetryMany(in api.RetryMany) error {
	switch err := checkWholeList("retry_many repeats", in.RunList); {
	case err != nil:
		return err
	case !in.HasFilter():
		return api.Errorf(api.Invalid, "", `retry_many needs a filter, such as function or since: for every failed run, give {"status": "Failed"}`)
	case in.Status == api.Queued, in.Status == api.Processing:
		return api.Errorf(api.Invalid, "status", "retry_many repeats only runs that have ended, not %s ones: use Failed, Canceled or Completed", in.Status)
	}
	return nil
}

// checkWholeList refuses the fields of a list that a change of many runs does not take.
func checkWholeList(does string, in api.RunList) error {
	const all = "%s all runs that match: leave limit, cursor and data out"
	switch {
	case in.Limit != nil:
		return api.Errorf(api.Invalid, "limit", all, does)
	case in.Cursor != "":
		return api.Errorf(api.Invalid, "cursor", all, does)
	case in.Data:
		return api.Errorf(api.Invalid, "data", all, does)
	}
	return nil
}

// batch identifies the runs that the request makes.
func (m *retryMany) batch() uint64 { return projection.BatchOf(m.r.cause, m.r.user) }

// changed counts the runs that the request has made so far.
func (m *retryMany) changed(ctx context.Context) (int, error) {
	n, batch := 0, m.batch()
	oldest := eventlog.TimeOf(time.Now().Add(-projection.RequestMemory))
	err := visit(ctx, m.runs.reader, m.r, (*projection.State).ScanRuns, func(job *projection.Job) bool {
		if job.Batch == batch {
			n++
		}
		return job.RunSince() >= oldest
	})
	return n, err
}

// selected lists the runs to repeat, the oldest first. It counts those that are left out.
func (m *retryMany) selected(ctx context.Context, until uint64) ([]selected, error) {
	match, err := m.runs.filter(ctx, m.r, m.in.RunList, until)
	if err != nil {
		return nil, err
	}
	chosen, err := idFilter(m.in.IDs, eventlog.PrefixRun)
	if err != nil {
		return nil, err
	}
	exists, err := m.references(ctx)
	if err != nil {
		return nil, err
	}
	needed, err := m.needed(ctx, until)
	if err != nil {
		return nil, err
	}
	var all []selected
	var repeated []string
	batches, own := map[string]uint64{}, m.batch() // batches has the latest repetition of each run, or the own one
	m.found = api.RetriedMany{}
	err = visit(ctx, m.runs.reader, m.r, (*projection.State).ScanRuns, func(job *projection.Job) bool {
		if batches[job.RetryOf] == 0 || job.Batch == own {
			batches[job.RetryOf] = job.Batch
		}
		switch {
		case !chosen(job.ID) || !match(job) || job.Seq > until:
		case job.Repeated:
			repeated = append(repeated, job.RunID())
		case !exists(job):
			m.found.Deleted++
		case !needed(job):
			m.found.Settled++
		default:
			all = append(all, selected{id: job.ID})
		}
		return true
	})
	for _, run := range repeated {
		if batches[run] == own {
			continue
		}
		if m.found.Repeated++; m.found.RepeatedBatch == "" && batches[run] != 0 {
			m.found.RepeatedBatch = formatBatch(batches[run])
		}
	}
	slices.Reverse(all)
	return all, err
}

// needed returns a function that reports whether a run is to be repeated. It must still need attention, unless the
// request names a status or the run itself.
func (m *retryMany) needed(ctx context.Context, until uint64) (func(*projection.Job) bool, error) {
	if m.exact || m.in.IDs != nil {
		return func(*projection.Job) bool { return true }, nil
	}
	since, _, err := timeRange("since", m.in.Since, "", "")
	if err != nil {
		return nil, err
	}
	open := map[string]bool{}
	err = m.runs.failures.unresolved(ctx, m.r, since, until, func(job *projection.Job) { open[job.ID] = true })
	return func(job *projection.Job) bool { return open[job.ID] }, err
}

// references returns a function that reports whether the function and the user of a run still exist. A caller who may
// not act for that user repeats the run as themselves, so the user does not matter.
func (m *retryMany) references(ctx context.Context) (func(*projection.Job) bool, error) {
	var targets, users map[string]bool
	var caller *projection.User
	_, err := m.runs.reader.read(ctx, m.r, func(st *projection.State) {
		caller = st.UserByRef(m.r.user, true)
		targets, users = idsOf(st, eventlog.EntityFunction, eventlog.EntityAutomation), idsOf(st, eventlog.EntityUser)
	})
	return func(job *projection.Job) bool {
		return targets[job.Target] && (users[job.Runner] || !access.ActsFor(caller, job.Runner))
	}, err
}

func idsOf(st *projection.State, entities ...eventlog.Entity) map[string]bool {
	ids := map[string]bool{}
	for _, entity := range entities {
		for _, found := range st.Records(entity) {
			ids[found.Header().ID] = true
		}
	}
	return ids
}

// commands reads the first runs of a chunk from the log, and makes the commands that repeat them. It stops reading in time to
// store them: otherwise each repetition of the request would read the same runs, and run out of time again.
func (m *retryMany) commands(ctx context.Context, chunk []selected) ([]command.Command, error) {
	jobs := make([]projection.Job, min(len(chunk), retryChunk))
	versions := make([]int, len(jobs))
	open, err := m.runs.reader.read(ctx, m.r, func(st *projection.State) {
		for n := range jobs {
			jobs[n] = *st.Job(chunk[n].id)
			versions[n] = command.VersionOf(st.Target(&jobs[n]))
		}
	})
	if err != nil {
		return nil, err
	}
	var commands []command.Command
	size := 0
	for n := range jobs {
		job, err := readEnded(ctx, m.runs.reader.cached, jobs[n], open)
		if err != nil {
			return nil, err
		}
		by := m.runs.changer.by(m.r)
		by.CauseIndex = indexOf(job.ID)
		c, err := command.NewRetry(by, api.Call{Once: true}, &job, m.runs.changer.newRunID(job.ID))
		if err == nil && m.in.KeepSteps {
			err = keepSteps(ctx, m.runs.reader.cached, &c, &job, open)
		}
		if err != nil {
			return nil, err
		}
		if commands = append(commands, c); c.DoneIn != 0 && c.DoneIn == versions[n] { // the command refuses it
			m.found.Done++
		}
		if size += job.Size() + job.Progress().Bytes; size > retryBytes || time.Now().After(lastStart(ctx)) {
			break
		}
	}
	return commands, nil
}

// indexOf returns a number that stands for a run in a request of many. A position would change from one attempt of the
// request to the next. The judge of an earlier release finds a request that was carried out twice by this number.
func indexOf(job string) int {
	h := fnv.New64a()
	_, _ = h.Write([]byte(job)) // a hash never refuses
	return int(h.Sum64() >> 11) // JSON keeps 53 bits exactly
}

// A batch is an opaque text for callers.
func formatBatch(batch uint64) string { return strconv.FormatUint(batch, 36) }

func parseBatch(text string) (uint64, error) {
	if text == "" {
		return 0, nil
	}
	batch, err := strconv.ParseUint(text, 36, 64)
	if err != nil {
		return 0, api.Errorf(api.Invalid, "batch", "%q is not a batch: give the one that run.retry_many answered", text)
	}
	return batch, nil
}
