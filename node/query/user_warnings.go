package query

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// warningNamesMax is how many names fit the line of a warning.
const warningNamesMax = 10

func (w *UserWork) warn(format string, args ...any) {
	w.Summary.Warnings = append(w.Summary.Warnings, fmt.Sprintf(format, args...))
}

// addWarnings says what the deletion of a user leaves to a person. code has all functions and automations.
func (w *UserWork) addWarnings(in api.UserDelete, users userSet, code []projection.Record) {
	w.warnOfApprovals(in)

	if names := namesOfCodeWith(code, in.ID); len(names) > 0 {
		w.warn("%s is named in the code or the steps of %s: name another person there", in.ID, someOf(names))
	}
	if w.Summary.Hooks > 0 {
		w.warn("webhooks keep their URLs, which %s has seen: renew each webhook, and give its vendor the new URL", in.ID)
	}
	if slices.ContainsFunc(w.Records, func(r api.UserRecord) bool { return r.File != "" }) {
		w.warn("a project owns some of the records, and apply keeps their new user as a manual change: set running_user to %q in their files", in.HandOverTo)
	}

	u := users[in.ID]
	if u == nil {
		return
	}

	if successor := users[in.HandOverTo]; successor != nil && w.Summary.Triggers+w.Summary.Rules+len(w.Jobs) > 0 {
		w.warnOfSuccessor(u, successor)
	}
	if len(u.Identities) > 0 || access.IdentityThatCreated(u) != "" {
		w.warn("%s logs in with single sign-on, which Belfry refuses only after a hand-over: also disable the account at the provider", u.ID)
	}
	if access.May(u, "function.update") {
		w.warn("%s could read secrets through code: rotate them, and also executors.key and cluster.key if %[1]s had a copy", u.ID)
	}
}

func (w *UserWork) warnOfApprovals(in api.UserDelete) {
	switch stranded := w.Summary.StrandedApprovals; {
	case stranded == 0:
	case in.HandOverTo == "":
		w.warn("%s is the last approver of %s: name a successor", in.ID, plural(stranded, "waiting run"))
	default:
		w.warn("%s has already answered in %s, and must not count as two people: afterwards, hand %s's remaining approvals over to a third user",
			in.HandOverTo, plural(stranded, "waiting run"), in.ID)
	}

	if in.HandOverTo != "" && len(w.Waits) > examinedApprovalsMax {
		w.warn("only the oldest %d approvals were checked for earlier answers of %s: afterwards, see what needs attention", examinedApprovalsMax, in.HandOverTo)
	}
}

func (w *UserWork) warnOfSuccessor(u, successor *projection.User) {
	if access.May(u, "trigger.update") && !access.May(successor, "trigger.update") {
		w.warn("%s has the role %s: the work runs, but %[1]s cannot change it", successor.ID, access.RoleOf(successor))
	}
	if successor.Superuser() && !u.Superuser() {
		w.warn("%s is a superuser: code that %s wrote will see a superuser as current_user", successor.ID, u.ID)
	}

	personal := []string{"email", "first_name", "last_name", projection.FieldSuperuser}
	differing := slices.DeleteFunc(slices.Sorted(maps.Keys(u.Fields)), func(field string) bool {
		return slices.Contains(personal, field) || bytes.Equal(u.Fields[field], successor.Fields[field])
	})
	if len(differing) > 0 {
		w.warn("%s differs from %s in %s: check the code and the limits that read these fields of the user", successor.ID, u.ID, someOf(differing))
	}
}

// namesOfCodeWith lists the functions that have a user's id in quotes, and the automations that name the user as an approver.
func namesOfCodeWith(code []projection.Record, user string) (names []string) {
	quotes := func(text string) bool {
		return strings.Contains(text, `"`+user+`"`) || strings.Contains(text, `'`+user+`'`)
	}
	awaits := func(step eventlog.Step) bool { return step.Wait != nil && slices.Contains(step.Wait.By, user) }

	for _, r := range code {
		found := false
		switch r := r.(type) {
		case *projection.Function:
			found = quotes(r.Code) || r.UsesSteps && slices.ContainsFunc(slices.Collect(maps.Values(r.Files)), quotes)
		case *projection.Automation:
			found = slices.ContainsFunc(r.Spec.Steps, awaits)
		}

		if found {
			names = append(names, r.Header().Name)
		}
	}
	return names
}

func someOf(names []string) string {
	if more := len(names) - warningNamesMax; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:warningNamesMax], ", "), more)
	}
	return strings.Join(names, ", ")
}
