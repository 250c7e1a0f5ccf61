package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// runsOfEach is how many runs of each executor the overview shows by default.
const runsOfEach = 5

func executorsCommand() cmdkit.Command {
	var in api.ExecutorsInput
	return cmdkit.Command{
		Name: "executors", Usage: "show what each executor runs now, for how long, and with which version",
		Example: "belfry cluster executors\nbelfry cluster executors --name worker-1",
		Flags: bind.Flags{
			bind.String(&in.Name, "name", "only the executor with this `NAME`").NotEmpty(),
			bind.Int(&in.PerExecutor, "runs", "show the `N` longest runs of each executor").DefaultText("5, or up to 1000 with --name"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			if in.Name == "" {
				in.PerExecutor = cmp.Or(in.PerExecutor, runsOfEach)
			}
			return cmdkit.AskAndPrint(ctx, s, "cluster", "executors", in, func(answer api.Executors) error { return printExecutors(s, answer) })
		},
	}
}

// placedRun is a run with the executor that has it.
type placedRun struct {
	api.ExecutorRun

	executor api.Executor
}

func printExecutors(s *cmdkit.Session, answer api.Executors) error {
	if len(answer.Executors) == 0 {
		s.Term.Note("no executor was found")
		return nil
	}

	var runs []placedRun
	moreRuns := 0
	for _, e := range answer.Executors {
		moreRuns += e.MoreRuns
		for _, run := range e.Runs {
			runs = append(runs, placedRun{ExecutorRun: run, executor: e})
		}
	}
	slices.SortStableFunc(runs, func(a, b placedRun) int { return cmp.Compare(a.Since, b.Since) })

	text := render.Table(workloadColumns(answer.Executors), answer.Executors, true)
	if len(runs) > 0 {
		text += "\n" + render.Table(runColumns(s.Term.Now()), runs, true)
	}
	if err := s.Term.Print(text); err != nil {
		return err
	}

	if answer.More > 0 {
		s.Term.Note("the list leaves out %s: choose one with --name", render.Count(answer.More, "executor"))
	}
	if moreRuns > 0 {
		s.Term.Note("the list leaves out %s: see belfry run list --status Processing --executor NAME", render.Count(moreRuns, "shorter run"))
	}
	return nil
}

func workloadColumns(all []api.Executor) []render.Column[api.Executor] {
	columns := []render.Column[api.Executor]{
		{Head: "EXECUTOR", Cell: func(e api.Executor) string { return e.Name }},
		{Head: "STATE", Cell: stateOf},
		{Head: "POOL", Cell: func(e api.Executor) string { return e.Pool }},
		{Head: "BUSY", Cell: slotsOf},
	}
	if !slices.ContainsFunc(all, func(e api.Executor) bool { return e.App != "" }) {
		return columns
	}

	release := func(e api.Executor) api.AppRelease { return *cmp.Or(e.Release, &api.AppRelease{}) }
	return append(columns, []render.Column[api.Executor]{
		{Head: "APP", Cell: func(e api.Executor) string { return e.App }},
		{Head: "VERSION", Cell: func(e api.Executor) string { return release(e).Hash }},
		{Head: "TASKS", Cell: func(e api.Executor) string { return string(release(e).Tasks) }},
		{Head: "DIRECTORY", Cell: func(e api.Executor) string { return release(e).Directory }},
	}...)
}

func isSilent(e api.Executor) bool { return !e.Alive || e.SilentMS > 0 }

func stateOf(e api.Executor) string {
	isIdle := len(e.Runs)+e.MoreRuns+e.Starting == 0

	switch {
	case e.Stopping && (isIdle || !isSilent(e)):
		return "stopping"
	case e.SilentMS > 0:
		return "silent for " + render.Span(time.Duration(e.SilentMS/1000)*time.Second)
	case isSilent(e):
		return "silent"
	case e.Drained && isIdle:
		return "drained"
	case e.Drained:
		return "draining"
	case e.App != "" && e.Tasks == 0:
		return "no tasks"
	case e.ReloadFailed:
		return "reload failed"
	}
	return "alive"
}

func slotsOf(e api.Executor) string {
	if isSilent(e) {
		return ""
	}

	slots := strconv.Itoa(e.Busy) + "/" + strconv.Itoa(e.Slots)
	if e.AsyncRuns > 0 {
		slots += " +" + strconv.Itoa(e.AsyncRuns) + " async"
	}
	return slots
}

func runColumns(now time.Time) []render.Column[placedRun] {
	return []render.Column[placedRun]{
		{Head: "RUN", Cell: func(r placedRun) string { return r.ID }},
		{Head: "EXECUTOR", Cell: func(r placedRun) string { return r.executor.Name }},
		{Head: "FOR", Cell: func(r placedRun) string { return render.Span(max(0, now.Sub(r.Since.Std())).Truncate(time.Second)) }},
		{Head: "NOTE", Cell: noteOf},
		{Head: "TITLE", Cell: func(r placedRun) string { return r.Title }},
	}
}

func noteOf(run placedRun) string {
	var notes []string
	if isSilent(run.executor) {
		notes = append(notes, "no heartbeat")
	} else if run.MayHang {
		notes = append(notes, "may hang")
	}

	if run.BeforeReload {
		notes = append(notes, "code from before the reload")
	}
	if p := run.Progress; p != nil && p.Total > 0 {
		notes = append(notes, fmt.Sprintf("%.10g of %.10g", p.Done, p.Total))
	}
	return strings.Join(notes, ", ")
}
