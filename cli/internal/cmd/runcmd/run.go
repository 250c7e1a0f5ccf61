package runcmd

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/runwait"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry run.
func Command() cmdkit.Command {
	n := runEntity()
	return cmdkit.Group("run", n.Kind.About,
		n.List(listFilter()),
		searchRuns(n),
		n.Count(listFilter()),
		runTimeline(),
		runQueueHistory(),
		recentRuns(),
		runStats(),
		runQueues(),
		runFailures(),
		resolveRun(n.Argument),
		reopenRun(n.Argument),
		getRun(n),
		runFamily(),
		runLogs(n.Argument),
		runFiles(n.Argument),
		downloadFiles(n.Argument),
		signalRun(n),
		skipWait(n),
		retryRun(n.Argument),
		retryRuns(),
		cancelRun(n),
		cancelRuns(),
	)
}

func searchRuns(n crud.Entity[api.Run]) cmdkit.Command {
	cmd := n.Search(searchFilter(), func(r api.Run) *api.TextMatch { return r.Match })
	cmd.Usage = "find runs, and items that have not started, by a text in their name, title, key, data, result, error or output"
	return cmd
}

func cancelRun(n crud.Entity[api.Run]) cmdkit.Command {
	n.AfterChange = func(_ context.Context, s *cmdkit.Session, r api.Run) {
		if r.Successor != "" {
			s.Term.Note("the run had handed its work on, and its successors are canceled")
		}
		if r.Stopped == eventlog.StopUnconfirmed {
			s.Term.Note("the executor %s has not confirmed the stop, so the code may still run: check its machine", r.Executor)
		}
	}
	return n.Cancel("stop one run")
}

func runEntity() crud.Entity[api.Run] {
	n := crud.Of(eventlog.EntityRun, crud.Cells[api.Run]{
		"ATTEMPT": func(r api.Run) string {
			if r.HasSteps {
				return "" // each wait ends an attempt, so their number says nothing of failures
			}
			return strconv.Itoa(r.Attempt)
		},
		"LATE": func(r api.Run) string {
			if r.LatenessMS == nil {
				return ""
			}
			return render.Span(time.Duration(*r.LatenessMS * float64(time.Millisecond)))
		},
		"ERROR": func(r api.Run) string {
			return render.OrHidden(describe.Why(r.Error, r.CanceledBy, r.CancelReason), "error", r.Hidden)
		},
	})

	n.Hint = hints
	n.InWords = runFields
	n.KeyOf = func(r api.Run) string { return r.Key }
	n.WaitOf = func(r api.Run) *api.Wait { return r.Waiting }
	n.HeldOf = func(r api.Run) *api.Held { return r.Held }
	n.RerunOf = func(r api.Run) *api.Rerun { return r.LatestRerun }
	return n
}

// hints says where to read more about the output, the files and the error of a run.
func hints(r api.Run) string {
	text := moreOutput(r)
	if r.FileCount > 0 {
		text += "\nit has attached " + render.Count(r.FileCount, "file") + ": see belfry run files " + r.ID
	}
	if r.Status == api.Failed {
		text += "\n" + runwait.SeeManual(r.Error)
	}
	return strings.TrimSpace(text)
}

// moreOutput says where to read all output if the record has only its beginning.
func moreOutput(r api.Run) string {
	if r.HistorySince != 0 {
		return "history begins at " + render.Time(r.HistorySince) + ": earlier steps or output of this run may be gone"
	}
	if !r.LogsTruncated && !slices.ContainsFunc(r.Steps, hasMoreOutput) {
		return ""
	}
	return "there is more output: see belfry run logs " + r.ID
}

// hasMoreOutput says that a step keeps only the beginning of its output. Each line counts with about 64 bytes more.
func hasMoreOutput(step api.RunStep) bool {
	size := 0
	for _, line := range step.Logs {
		size += len(line.Text) + 64
	}
	return size >= wire.StepLogBytesMax
}

// runFields are the fields that run get shows in words.
func runFields(r api.Run) map[string]string {
	shown := describe.WaitFields(r.Waiting, r.Held)
	shown["cold_start"] = describe.ColdStart(r.ColdStart)
	shown["progress"] = describe.Progress(r.Progress)
	shown["steps"] = describe.Steps(r)
	shown["latest_rerun"] = describe.Rerun(r.LatestRerun)

	if !slices.ContainsFunc(r.Steps, func(s api.RunStep) bool { return !strings.HasPrefix(s.Name, "Celery retry ") }) {
		shown["steps"] = fmt.Sprintf("only Celery's retries (%d)", len(r.Steps))
	}
	if r.HasSteps {
		shown["attempt"] = "see the steps"
	}
	if r.Outcome != nil {
		shown["outcome"] = strings.TrimSpace("its successors: " + string(r.Outcome.Status) + " " + r.Outcome.Run)
	}
	if by := r.CalledBy; by != nil {
		shown["called_by"] = fmt.Sprintf("%s, step %s, index %d", by.Run, by.Step, by.Index)
	}
	if r.Handles != nil {
		shown["handles"] = describeHandled(r.Handles)
	}
	return shown
}

func describeHandled(failure *eventlog.JobFailure) string {
	text := failure.Run + " of " + failure.Function
	if failure.Error.Type != "" { // a viewer gets none
		text += ", which failed with " + failure.Error.Type + ": " + failure.Error.Message
	}
	if failure.Doubt != "" {
		text += " (its work may be done: " + failure.Doubt + ")"
	}
	return render.Printable(text)
}
