package access

import (
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Scope limits a request to the work of some functions. Each part that is set must allow a function, so the zero value
// allows all.
type Scope struct {
	Functions    *[]string // the names and patterns of the caller's token
	TokenProject string    // the project of the caller's token
	Project      string    // the project that the request names
	// User is the caller. All projects share Celery's built-in tasks, and a project has only this user's jobs there.
	User string
}

// ScopeOf returns the scope of a user's token.
func ScopeOf(user string, token projection.Token) Scope {
	return Scope{Functions: token.Functions, TokenProject: token.Project, User: user}
}

// IsLimited says whether the scope refuses any work.
func (s Scope) IsLimited() bool { return s.Functions != nil || s.hasProject() }

func (s Scope) hasProject() bool { return s.TokenProject != "" || s.Project != "" }

// isIn says whether the projects of the scope allow the records of a project.
func (s Scope) isIn(project string) bool {
	return (s.TokenProject == "" || s.TokenProject == project) && (s.Project == "" || s.Project == project)
}

// ProjectOf returns the project that has applied a function or an automation, or "". The record may be nil.
func ProjectOf(target projection.Record) string {
	var applied *eventlog.Applied
	switch r := target.(type) {
	case *projection.Function:
		applied = r.Applied
	case *projection.Automation:
		applied = r.Spec.Applied
	}

	if applied == nil {
		return ""
	}
	return applied.Project
}

// Allows says whether the scope covers a function or an automation, with all its jobs. nil stands for a deleted one, which
// only an unlimited scope covers.
func (s Scope) Allows(state *projection.State, target projection.Record) bool {
	return s.reach(state, target) == allJobs
}

// CheckTarget refuses the id of a function or an automation that the scope does not allow. The error tells nothing about it.
func (s Scope) CheckTarget(state *projection.State, id string) error {
	if !s.IsLimited() || s.Allows(state, targetByID(state, id)) {
		return nil
	}
	return s.ErrOtherWork()
}

// CheckJob refuses an item or a run outside the scope. The job may be nil. The error tells nothing about it.
func (s Scope) CheckJob(state *projection.State, job *projection.Job) error {
	if !s.IsLimited() || job == nil || s.reach(state, state.Target(job)).has(job.Runner == s.User) {
		return nil
	}
	return s.ErrOtherWork()
}

// AllowsSchedule says whether the scope covers a schedule. A schedule is in the project that has applied it, or else in that
// of its function. A token needs the function in any case, because it could make the schedule run that with other data.
func (s Scope) AllowsSchedule(state *projection.State, t *projection.Trigger) bool {
	if !s.IsLimited() {
		return true
	}

	if t.Applied != nil {
		if !s.isIn(t.Applied.Project) {
			return false
		}
		s.Project = ""
	}
	return s.reach(state, targetByID(state, t.Target())).has(t.Runner() == s.User)
}

// CheckSchedule refuses a schedule outside the scope. The schedule may be nil. The error tells nothing about it.
func (s Scope) CheckSchedule(state *projection.State, t *projection.Trigger) error {
	if t == nil || s.AllowsSchedule(state, t) {
		return nil
	}
	return s.ErrOtherWork()
}

// CheckName refuses new work for the function that a request names. f is nil if there is no such function yet, as before
// the first send of a task.
func (s Scope) CheckName(state *projection.State, f *projection.Function, name string) error {
	isAllowed := s.matches(name) && (!s.hasProject() || eventlog.IsBuiltinName(name))
	if f != nil {
		isAllowed = s.reach(state, f) != noJobs
	}

	if isAllowed {
		return nil
	}
	return s.refusal(fmt.Sprintf("%q", api.Cut(name, api.NameLengthMax)))
}

// ErrOtherWork is the refusal of a record outside the scope.
func (s Scope) ErrOtherWork() error { return s.refusal("the id or the key of other work") }

func (s Scope) refusal(named string) error {
	var limits []string
	if s.Functions != nil {
		limits = append(limits, "the functions "+api.Cut(strings.Join(*s.Functions, ", "), api.NameLengthMax))
	}
	if s.TokenProject != "" {
		limits = append(limits, "the project "+s.TokenProject)
	}

	ofToken := "this token is only for " + strings.Join(limits, " in ")
	ofRequest := "the request is only for the project " + api.Cut(s.Project, api.NameLengthMax)
	switch {
	case s.Project == "":
		return api.Errorf(api.Forbidden, "", "%s, and the request names %s: use a token that allows it", ofToken, named)
	case limits == nil:
		return api.Errorf(api.Forbidden, "project", "%s, and names %s: give its project, or none", ofRequest, named)
	}
	return api.Errorf(api.Forbidden, "", "%s, and %s, but names %s: use a token and a project that allow it", ofToken, ofRequest, named)
}

// reach says which jobs of a function or an automation a scope covers.
type reach int

const (
	noJobs reach = iota
	ownJobs
	allJobs
)

func (r reach) has(isOwn bool) bool { return r == allJobs || r == ownJobs && isOwn }

func (s Scope) reach(state *projection.State, target projection.Record) reach {
	f, isFunction := target.(*projection.Function)
	if s.Functions != nil && (!isFunction || !s.matches(f.Name) && !slices.ContainsFunc(state.TaskAliases(f), s.matches)) {
		return noJobs
	}

	project := ProjectOf(target)
	switch {
	case s.isIn(project):
		return allJobs
	case project == "" && isFunction && f.Task.IsBuiltin():
		return ownJobs
	}
	return noJobs
}

// matches lets the name of a built-in task of Celery cover its function in each application, such as celery.map@crm.
// Otherwise a token would stop working when its application gets that function.
func (s Scope) matches(name string) bool {
	if s.Functions == nil {
		return true
	}

	task, _, isOfApp := strings.Cut(name, "@")
	if isOfApp && strings.HasPrefix(task, "celery.") && slices.Contains(*s.Functions, task) {
		return true
	}

	return name != "" && slices.ContainsFunc(*s.Functions, func(pattern string) bool {
		prefix, isPrefix := strings.CutSuffix(pattern, "*")
		return name == pattern || isPrefix && strings.HasPrefix(name, prefix)
	})
}

func targetByID(state *projection.State, id string) projection.Record {
	return state.Target(&projection.Job{Target: id})
}

// Targets has the functions and automations of a scope at one moment, for use outside the state. nil has all.
type Targets struct {
	reaches map[string]reach // by id
	user    string
}

// Targets returns nil for an unlimited scope.
func (s Scope) Targets(state *projection.State) *Targets {
	if !s.IsLimited() {
		return nil
	}

	targets := &Targets{reaches: map[string]reach{}, user: s.User}
	for _, r := range slices.Concat(state.Records(eventlog.EntityFunction), state.Records(eventlog.EntityAutomation)) {
		targets.reaches[r.Header().ID] = s.reach(state, r)
	}
	return targets
}

// Has says whether the scope covers the jobs of a function or an automation that run as a user.
func (t *Targets) Has(target, runner string) bool {
	return t == nil || t.reaches[target].has(runner == t.user)
}

// HasAll says whether the scope covers all jobs of a function or an automation.
func (t *Targets) HasAll(target string) bool { return t == nil || t.reaches[target] == allJobs }
