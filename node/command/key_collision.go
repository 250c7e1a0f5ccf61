package command

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

const ownKeysAdvice = "give each function keys of its own, such as by a prefix"

// collision is a key that an open job has, and that new work for another function or automation asks for. Mostly, two authors
// have chosen the same key by accident. All methods but refusal take nil, which is no collision.
//
// Its warnings leave out the key, since viewers and the node's log get them.
type collision struct {
	job        string
	had, asked projection.Record
}

// collisionOf returns nil unless an open job runs something else than a target.
func collisionOf(state *projection.State, open *projection.Job, target string) *collision {
	if open.Target == target {
		return nil
	}

	had := state.Target(open)
	asked := state.Target(&projection.Job{Target: target})
	if had == nil || asked == nil || isAliasOf(state, had, asked) || isAliasOf(state, asked, had) {
		return nil
	}
	return &collision{job: open.ID, had: had, asked: asked}
}

// isAliasOf says that only the rename of a task separates two records.
func isAliasOf(state *projection.State, alias, of projection.Record) bool {
	f, _ := of.(*projection.Function)
	return slices.Contains(state.TaskAliases(f), alias.Header().Name)
}

// crossesProjects is false if one of the two is in no project.
func (c *collision) crossesProjects() bool {
	if c == nil {
		return false
	}

	had := access.ProjectOf(c.had)
	asked := access.ProjectOf(c.asked)
	return had != "" && asked != "" && had != asked
}

// isRefused says that a request fails. Within a project, keep and replace may be meant, as for a reminder and its escalation.
func (c *collision) isRefused(again eventlog.Again) bool {
	mayBeMeant := again == eventlog.AgainKeep || again == eventlog.AgainReplace
	return c != nil && (!mayBeMeant || c.crossesProjects())
}

// refusal recommends neither keep nor replace, since each would lose one of the two jobs.
func (c *collision) refusal(key string) error {
	had := show(c.had.Header().Name)
	if c.crossesProjects() {
		had += " of the project " + show(access.ProjectOf(c.had))
	}
	return api.Errorf(api.AlreadyExists, "key", "%s has the key %s and runs %s, not %s: %s", c.job, show(key), had, show(c.asked.Header().Name), ownKeysAdvice)
}

func (c *collision) keptWarning() string {
	return c.describe("a job of %s has the key, so %s does not run: if that is not meant, " + ownKeysAdvice)
}

func (c *collision) replacedWarning() string {
	return c.describe("a job of %s had the key, and %s has replaced it: if that is not meant, " + ownKeysAdvice)
}

// cancelReason is why a job ends that the job with an id replaces.
func (c *collision) cancelReason(id string) string {
	return reasonReplacedBy + id + c.describe(", which runs %[2]s in place of %[1]s")
}

func (c *collision) describe(format string) string {
	if c == nil {
		return ""
	}
	return fmt.Sprintf(format, show(c.had.Header().Name), show(c.asked.Header().Name))
}

// KeyWarning returns the first warning about a collision in the outcome of a command, or "".
func KeyWarning(events []eventlog.Event, err error) string {
	if existing, ok := errors.AsType[*ExistingError](err); ok {
		return existing.Warning
	}

	for n := range events {
		if warning := keyWarningOf(events[n].Data); warning != "" {
			return warning
		}
	}
	return ""
}

func keyWarningOf(data eventlog.Payload) (warning string) {
	switch d := data.(type) {
	case *eventlog.Canceled:
		return d.Warning
	case *eventlog.ItemMerged:
		return d.Warning
	case *eventlog.ScheduleAnswered:
		return d.Warning
	case *eventlog.MessageSent:
		for _, effect := range d.Effects {
			warning = cmp.Or(warning, effect.Warning)
		}
	}
	return warning
}
