package tobroker

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// pauseReason marks the pauses of a move, so that a later command can tell them from those of people. Never reword it.
const pauseReason = "belfry item move-to-broker"

// records are the functions and the beat entries of an application.
type records struct {
	movable   map[string]api.Function // by id
	refusals  map[string]string       // why the jobs of its other functions stay, by id
	schedules []api.Trigger
}

func readRecords(ctx context.Context, cfg Config) (records, error) {
	functions := map[string]api.Function{}
	for f, err := range cfg.Belfry.Functions().All(ctx, api.NamedList{List: strongPages()}) {
		if err != nil {
			return records{}, err
		}
		if f.IsTask() {
			functions[f.ID] = f
		}
	}

	r := records{movable: map[string]api.Function{}, refusals: map[string]string{}}
	projects := r.sort(functions, cfg)
	if len(projects) == 0 {
		return r, fmt.Errorf("this Belfry has no tasks of the Celery application %q: check --app, and the address of Belfry", cfg.Publisher.App)
	}

	for t, err := range cfg.Belfry.Triggers().All(ctx, api.TriggerList{List: strongPages()}) {
		if err != nil {
			return r, err
		}

		isOfApp := t.Applied != nil && projects[t.Applied.Project] && strings.HasPrefix(t.Applied.File, "app:")
		if isOfApp && isOfCelery(functions[t.Function.ID].Task) {
			r.schedules = append(r.schedules, t)
		}
	}
	return r, nil
}

// sort finds the functions of the application. It returns the projects of its Celery tasks, and "" for unapplied ones.
func (r *records) sort(functions map[string]api.Function, cfg Config) map[string]bool {
	app := cfg.Publisher.App
	projects := map[string]bool{}
	names := map[string]bool{}
	for _, f := range functions {
		names[f.Name] = true
		if f.Task.CeleryApp() == app {
			projects[projectOf(f)] = true
		}
	}

	isOwn := func(f api.Function) bool {
		switch {
		case f.Task.CeleryApp() != "":
			return f.Task.CeleryApp() == app
		case f.Task.IsBuiltin(): // it belongs to no project
			return true
		}
		return projects[projectOf(f)] && eventlog.PackageOf(f.Task.App) == eventlog.PackageOf(cfg.Module)
	}

	for id, f := range functions {
		if !isOwn(f) {
			continue
		}

		refusal := refusalOf(f, cfg.Publisher.Tasks)
		switch {
		case refusal != "":
			r.refusals[id] = refusal
		case f.Task.CeleryApp() == "" && names[f.Task.NameIn(app)]: // it may still have jobs from before that function
			r.refusals[id] = "its function is that of another application"
		default:
			r.movable[id] = f
		}
	}
	return projects
}

func projectOf(f api.Function) string {
	if f.Applied == nil {
		return ""
	}
	return f.Applied.Project
}

// isOfBelfry says that valstorm has added the task to the application.
func isOfBelfry(task eventlog.Task) bool { return strings.HasPrefix(task.Name, "belfry.") }

func isBeatSender(task eventlog.Task) bool { return strings.HasPrefix(task.Name, "belfry.beat.") }

func isOfCelery(task eventlog.Task) bool {
	return task.CeleryApp() != "" || task.IsBuiltin() || isBeatSender(task)
}

// refusalOf says why no job of a function can move, or returns "".
func refusalOf(f api.Function, tasks []string) string {
	switch {
	case isOfBelfry(f.Task) && !isBeatSender(f.Task):
		return "it handles the end of another task, and needs an executor"
	case !isOfCelery(f.Task):
		return "it is no Celery task"
	case !slices.Contains(tasks, f.Task.Name):
		return "the application does not have this task"
	case f.Paused != nil && !isPausedByMove(f):
		return "a user has paused its function"
	}
	return ""
}

func isPausedByMove(f api.Function) bool { return f.Paused != nil && f.Paused.Reason == pauseReason }

func (r *records) moves(function string) bool {
	_, found := r.movable[function]
	return found
}

func (r *records) activeSchedules() []api.Trigger {
	return slices.DeleteFunc(slices.Clone(r.schedules), func(t api.Trigger) bool { return !bool(t.Active) })
}

func resume(ctx context.Context, belfry *client.Client, f api.Function) error {
	if _, err := belfry.ResumeFunction(ctx, api.Pause{ID: f.ID}); err != nil {
		return fmt.Errorf("%s cannot be resumed: %w", f.Name, err)
	}
	return nil
}

// Resumed names what Undo has resumed, or would resume.
type Resumed struct {
	Functions []string `json:"resumed_functions"`
	Schedules []string `json:"resumed_schedules"`
}

// Undo ends the pauses that moves have left. The other broker keeps its tasks.
func Undo(ctx context.Context, cfg Config) (resumed Resumed, _ error) {
	r, err := readRecords(ctx, cfg)
	if err != nil {
		return resumed, err
	}

	for _, f := range r.movable {
		if !isPausedByMove(f) {
			continue
		}
		if !cfg.DryRun {
			if err := resume(ctx, cfg.Belfry, f); err != nil {
				return resumed, err
			}
		}
		resumed.Functions = append(resumed.Functions, f.Name)
	}
	slices.Sort(resumed.Functions)

	for _, t := range r.schedules {
		if t.PauseReason != pauseReason {
			continue
		}
		if !cfg.DryRun {
			if _, err := cfg.Belfry.ResumeTrigger(ctx, api.Pause{ID: t.ID}); err != nil {
				return resumed, fmt.Errorf("the schedule %q cannot be resumed: %w", t.Name, err)
			}
		}
		resumed.Schedules = append(resumed.Schedules, t.Name)
	}
	return resumed, nil
}
