package access

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Owner returns the project that has applied a record, or "". The record may be nil.
func Owner(r projection.Record) string {
	var applied *eventlog.Applied
	switch r := r.(type) {
	case *projection.Trigger:
		applied = r.Applied
	case *projection.Rule:
		applied = r.Applied
	case *projection.Limit:
		applied = r.Applied
	case *projection.Calendar:
		applied = r.Spec.Applied
	default:
		return ProjectOf(r)
	}

	if applied == nil {
		return ""
	}
	return applied.Project
}

// projectOfRecord returns the Owner of a record, or else that of the functions or the automation that it is about.
// For schedules, see AllowsSchedule.
func projectOfRecord(state *projection.State, r projection.Record) string {
	if owner := Owner(r); owner != "" {
		return owner
	}

	switch r := r.(type) {
	case *projection.Rule:
		return Owner(targetByID(state, r.Target()))
	case *projection.Limit:
		return commonOwner(state, r.Functions)
	}
	return ""
}

// commonOwner returns "" unless one project owns all the functions.
func commonOwner(state *projection.State, functions []eventlog.Ref) (project string) {
	for n, f := range functions {
		owner := Owner(targetByID(state, f.ID))
		if n > 0 && owner != project {
			return ""
		}
		project = owner
	}
	return project
}

// OfToken returns the scope without the project of the request.
func (s Scope) OfToken() Scope {
	s.Project = ""
	return s
}

// InProject says whether a record is in the project of the request, or the request has none. The record may be nil, and is
// then in no project. It ignores the token.
func (s Scope) InProject(state *projection.State, r projection.Record) bool {
	if t, ok := r.(*projection.Trigger); ok {
		return Scope{Project: s.Project, User: s.User}.AllowsSchedule(state, t)
	}
	return s.Project == "" || projectOfRecord(state, r) == s.Project
}

// CheckProject refuses a record outside the project of the request. It lets nil pass, so that the caller can report it.
func (s Scope) CheckProject(state *projection.State, r projection.Record) error {
	if r == nil || s.InProject(state, r) {
		return nil
	}
	return api.Errorf(api.Forbidden, api.FieldProject, "%q is not in the project %s: give its project, or none", r.Header().Name, s.Project)
}
