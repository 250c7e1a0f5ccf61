package access

import (
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// beyond lists the verbs that a role allows and another refuses.
func beyond(role, other Role) (verbs []string) {
	for _, operation := range api.Operations() {
		if role.May(operation.Name) && !other.May(operation.Name) {
			verbs = append(verbs, operation.Name)
		}
	}
	slices.Sort(verbs)
	return verbs
}

func TestAnAuditorReadsWhatAnEditorReadsAndChangesNothing(t *testing.T) {
	for _, verb := range beyond(Auditor, None) {
		if !api.OperationOf(verb).Has(api.TraitRead) {
			t.Errorf("an auditor may %s, which is a change", verb)
		}
	}

	isChange := func(verb string) bool { return !api.OperationOf(verb).Has(api.TraitRead) }
	refused := slices.DeleteFunc(beyond(Editor, Auditor), isChange)
	if !slices.Equal(refused, []string{"function.lock"}) {
		t.Errorf("an auditor may not read %v, want only function.lock, which builds packages", refused)
	}
}

// Before you add a verb here, check that no field of its request brings data or code: see Request.Edit.
func TestTheChangesOfAnOperator(t *testing.T) {
	want := strings.Fields(`function.pause function.resume item.cancel item.cancel_many item.start limit.pause limit.resume rule.pause rule.resume
		run.cancel run.cancel_many run.reopen run.resolve run.retry run.retry_many run.skip
		trigger.backfill trigger.pause trigger.pause_many trigger.resume trigger.resume_many trigger.run trigger.settle`)

	if got := beyond(Operator, Auditor); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestRolesIncludeEachOther(t *testing.T) {
	for _, pair := range [][2]Role{{Viewer, Auditor}, {Auditor, Operator}, {Operator, Maintainer}, {Editor, Maintainer}, {Maintainer, Editor}} {
		if extra := beyond(pair[0], pair[1]); extra != nil {
			t.Errorf("%s may %v, and %s may not", pair[0], extra, pair[1])
		}
	}
}

func TestAnUnknownRoleHasNoRights(t *testing.T) {
	for _, user := range []*projection.User{nil, {Role: "owner"}, {Role: "superuser"}} {
		if got := RoleOf(user); got != None {
			t.Errorf("%+v has the role %s, want none", user, got)
		}
	}
}
