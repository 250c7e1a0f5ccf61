package query

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// Output stores the output of attempts.
type Output interface {
	// Read calls take for each stored line of an attempt after a place, in order, until take returns
	// false. It returns the place after the last accepted line, and whether the output ends there. All
	// lines have their numbers. A gap in them means that lines were lost.
	Read(ctx context.Context, of Printed, from OutputPlace, take func(wire.LogLine) bool) (OutputPlace, bool, error)
	// ReadLive returns the lines of an attempt that may still change, and their place. They have numbers,
	// too. All lines that were stored before are there for the next Read. The place is 0 if they are in no stream.
	ReadLive(ctx context.Context, of Printed) (lines []wire.LogLine, seq uint64, err error)
	// Watch returns a channel that gets a value when there may be more output of a run, until stop.
	// Call Watch before Read.
	Watch(run string) (more <-chan struct{}, stop func())
}

// Printed identifies the output of an attempt. Only output of the executor in the claim counts,
// because any executor can publish output for any run.
type Printed struct {
	Run      string
	Attempt  int // the number of the claim
	Executor string
	// Incarnation is that of the executor. Without it, Output reads only the stored chunks.
	Incarnation string
}

// OutputPlace is a position in the output of an attempt.
type OutputPlace struct {
	Line int    // the number of the last line seen
	Seq  uint64 // where Output goes on
	live uint32 // see checksumOf
}

// outputLate is how long the last output may arrive after the event that ends its attempt. They are
// stored in two streams.
const outputLate = time.Second

// WatchOutput is Output.Watch. Without an Output, the channel is nil.
func (rd *Reader) WatchOutput(run string) (more <-chan struct{}, stop func()) {
	if rd.output == nil {
		return nil, func() {}
	}
	return rd.output.Watch(run)
}

// Bounds of the output that run.get reads, in bytes.
const (
	runOutputMax = wire.InlineLogBytesMax
	runLineCost  = 16 // of a line, besides its text
)

// GetRun answers run.get.
func (rd *Reader) GetRun(ctx context.Context, by Caller, in api.Get) (*api.Run, error) {
	id, err := rd.IDOf(ctx, by, eventlog.EntityRun, in)
	if err != nil {
		return nil, err
	}

	var run *api.Run
	var view *runView
	err = rd.readRun(ctx, by, id, func(job *projection.Job, st *projection.State) {
		run = record.RunWithSteps(job, st)
		linkFailure(run, job, st, by)
		run.Outcome = WorkOutcome(st, job)
		addRemedies(run, job, st)
		if doubt := chordsIn(st).doubtOf(job); doubt != "" {
			run.RerunWarning = "it " + doubt
		}
		rd.present(st).complete(run)
		view = rd.viewOf(job, st)
	})
	if err != nil {
		return nil, err
	}
	printed := run.Waiting != nil && (len(run.Logs) > 0 || run.LogsTruncated) // as its executor has reported
	rd.addOutput(ctx, run, view)
	if len(run.Logs) == 0 && run.Attempt > 0 && run.Status != api.Completed && run.Status != api.Failed {
		run.LogsTruncated = run.LogsTruncated || printed
		run.HistorySince = max(run.HistorySince, rd.beginning().shortens(run.CreatedDate))
	}
	return run, nil
}

// addOutput adds the beginning of the output of the last attempt if the record lacks it: the attempt is open, its
// executor was lost before it reported, or the first line was too long for the report.
func (rd *Reader) addOutput(ctx context.Context, run *api.Run, view *runView) {
	open := run.Status == api.Processing
	isConfirmed := run.Stopped != "" && run.Stopped != eventlog.StopUnconfirmed
	interrupted := run.RetryAt == 0 && (run.Status == api.Queued || run.Status == api.Canceled && !isConfirmed)
	if open || interrupted {
		run.Logs, run.LogsTruncated = []eventlog.LogLine{}, false // remove those of the previous attempt
	} else if len(run.Logs) > 0 || run.Sandbox != "" && !run.LogsTruncated {
		return // the executor reported all there is to show
	}
	if rd.output == nil || run.Executor == "" {
		return
	}

	err := rd.readOutput(ctx, run, view)
	if err != nil {
		rd.logger.Warn("the output of a run cannot be read: run.get answers without it", "run", run.ID, "error", err)
	}
}

// readOutput adds the first stored lines of the last attempt to a run.
func (rd *Reader) readOutput(ctx context.Context, run *api.Run, view *runView) error {
	of, err := view.printed(ctx, run.Attempt)
	if err != nil || of.Executor == "" { // its claim may be pruned
		return err
	}

	var size, extra int
	_, _, err = rd.output.Read(ctx, of, OutputPlace{}, func(l wire.LogLine) bool {
		number, line := l.N, logLine(l)
		size += len(line.Text) + runLineCost
		extra += len(line.ExtraJSON())

		fits := size <= runOutputMax && number == len(run.Logs)+1
		if extra > runOutputMax {
			line.Extra = nil
		}
		if len(line.Text)+runLineCost > runOutputMax {
			line.Text = strings.ToValidUTF8(line.Text[:runOutputMax-runLineCost], "") + "…"
		}
		if fits || number == 1 {
			run.Logs = append(run.Logs, line)
		}
		run.LogsTruncated = run.LogsTruncated || !fits
		return fits
	})
	return err
}

// LogReader reads the output of a run for one request.
type LogReader struct {
	reader *Reader
	by     Caller
	in     api.RunLogsInput
	one    int // the only attempt to read; 0 for all attempts from the place on
	begun  int // the attempt in which the place is; 0 for the last attempt
	from   OutputPlace
	// parts is true if the caller reads the output in parts. waits is true if each part may also be the
	// lines that have just come.
	parts, waits bool

	// Results of the last read. over: the caller has all output of an ended attempt. late: the
	// attempt has ended, and its last lines may still take this long. changed: a line that has no end
	// yet has changed since the caller's place.
	over    bool
	late    time.Duration
	changed bool
}

// NewLogReader checks a request of run.logs, which names its run by the id.
func (rd *Reader) NewLogReader(by Caller, in api.RunLogsInput) (*LogReader, error) {
	f := &LogReader{reader: rd, by: by, in: in, parts: in.After != "" || in.Wait != "", waits: in.Wait != ""}
	if in.After != "" {
		var ok bool
		if f.begun, f.from, ok = parsePlace(in.After); !ok {
			return nil, api.Errorf(api.Invalid, "after", "this is not a position in an output: pass the next of the previous response, or begin without one")
		}
	}
	if in.Attempt == nil {
		return f, nil
	}
	f.one = *in.Attempt
	switch {
	case f.one < 1:
		return nil, api.Errorf(api.Invalid, "attempt", "%d is not an attempt: they count from 1", f.one)
	case f.begun == 0:
		f.begun = f.one
	case f.begun != f.one:
		return nil, api.Errorf(api.Invalid, "after", "this position is in attempt %d, not in %d: leave one of them out", f.begun, f.one)
	}
	return f, nil
}

func formatPlace(attempt int, p OutputPlace) string {
	place := fmt.Sprintf("%d.%d.%d", attempt, p.Line, p.Seq)
	if p.live == 0 {
		return place
	}
	return fmt.Sprintf("%s_%d", place, p.live)
}

func parsePlace(s string) (attempt int, p OutputPlace, ok bool) {
	s, checksum, hasLive := strings.Cut(s, "_")
	if !hasLive {
		checksum = "0"
	}

	part := strings.Split(s, ".")
	if len(part) != 3 {
		return 0, p, false
	}
	n, err1 := strconv.ParseUint(part[0], 10, 31)
	line, err2 := strconv.ParseUint(part[1], 10, 31)
	seq, err3 := strconv.ParseUint(part[2], 10, 63)
	live, err4 := strconv.ParseUint(checksum, 10, 32)
	return int(n), OutputPlace{Line: int(line), Seq: seq, live: uint32(live)}, errors.Join(err1, err2, err3, err4) == nil
}

// HasNews reports whether an answer ends the caller's wait: it has lines, or the attempt has ended.
func (f *LogReader) HasNews(a api.RunLogs) bool {
	if f.late > 0 { // wait, so that the last lines and the end come in one answer
		return f.waits && len(a.Lines) > 0
	}
	return !f.waits || len(a.Lines) > 0 || a.Ended || f.over || f.changed
}

// Late returns how long the last lines of an ended attempt may still take after the last Read, or 0.
func (f *LogReader) Late() time.Duration { return f.late }

// Read returns the output so far.
func (f *LogReader) Read(ctx context.Context) (api.RunLogs, error) {
	f.over, f.late, f.changed = false, 0, false
	run, err := f.reader.viewRun(ctx, f.by, f.in)
	if err != nil {
		return api.RunLogs{}, err
	}
	if f.begun > run.attempts+1 || f.one > run.attempts && run.final {
		field := "attempt"
		if f.one == 0 {
			field = "after"
		}
		return api.RunLogs{}, api.Errorf(api.NotFound, field, "run %s has no attempt %d: it has %d", f.in.ID, f.begun, run.attempts)
	}
	attempt := f.begun
	switch {
	case attempt != 0:
	case run.hasSteps:
		attempt = 1
	default:
		attempt = run.attempts
	}
	answer := api.RunLogs{Lines: []eventlog.LogLine{}, Attempt: attempt, Status: run.status, Next: formatPlace(attempt, f.from)}
	answer.HasSteps, answer.Waiting = run.hasSteps, record.Waiting(&run.job)
	answer.Progress = run.progress
	if attempt == 0 || attempt > run.attempts { // it has not begun
		answer.Attempt, answer.Ended = run.attempts, run.final
		answer.Next = formatPlace(max(attempt, 1), OutputPlace{})
		return answer, nil
	}
	p := &logPage{answer: &answer, at: f.from, waits: f.waits}
	gone, err := run.attemptsGone(ctx)
	if gone > 0 {
		answer.HistorySince = run.begins.Time
	}
	switch {
	case err != nil:
		return api.RunLogs{}, err
	case attempt > gone:
	case f.one != 0:
		return api.RunLogs{}, run.begins.gone("attempt", fmt.Sprintf("the output of attempt %d is", attempt))
	default:
		answer.Miss(fmt.Sprintf("everything up to the end of attempt %d", gone))
		if attempt, p.at = gone+1, (OutputPlace{}); attempt > run.attempts {
			f.over, answer.Attempt, answer.Truncated, answer.Ended, answer.Next = true, gone, true, run.final, formatPlace(attempt, p.at)
			return answer, nil
		}
		answer.Attempt = attempt
	}
	ended, err := f.fill(ctx, p, run, attempt)
	for err == nil && f.over && run.hasSteps && f.one == 0 && attempt < run.attempts { // its attempts have one output
		attempt, p.at = attempt+1, OutputPlace{}
		answer.Attempt = attempt
		ended, err = f.fill(ctx, p, run, attempt)
	}
	if err != nil {
		return api.RunLogs{}, err
	}
	if f.over {
		answer.Error = ended.failure
	}
	if answer.Missing != "" {
		answer.HistorySince = max(answer.HistorySince, run.begins.shortens(run.job.RunSince()))
	}
	answer.More = p.full
	answer.Truncated = answer.Missing != "" || answer.LeftOut != nil || answer.More && !f.parts
	last := attempt == run.attempts
	answer.Next = formatPlace(attempt, p.at)
	answer.Ended = f.over && (f.one != 0 || run.final && last)
	if f.over && !answer.Ended {
		answer.Next = formatPlace(attempt+1, OutputPlace{})
	}
	return answer, nil
}

// fill adds the lines of an attempt to a page, and returns how the attempt has ended; nil if it is open.
func (f *LogReader) fill(ctx context.Context, p *logPage, run *runView, attempt int) (*attemptEnd, error) {
	ended, err := run.endOf(ctx, attempt)
	if err != nil {
		return nil, err
	}
	of, err := run.printed(ctx, attempt)
	if err != nil {
		return nil, err
	}
	whole := p.fill(ctx, f.reader, of, ended)
	f.over, f.late, f.changed = ended != nil && whole, p.late, p.changed
	return ended, nil
}
