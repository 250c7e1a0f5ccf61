package effects_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
)

func TestAFunctionStaysPausedThroughAnApplyAndARestore(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const lastBusinessDay = "[[calendar]]\nname = 'bank'\nclosed = ['sun']\n" +
		"[[trigger]]\nname = 't'\nfunction = 'bill'\ncron_schedule = '0 18 L * *'\ncalendar = 'bank'\non_closed = 'previous'\nactive = false\n"

	n := startNode(t)
	n.apply("", "bill", "", 0, "1 created")
	if said := n.paste("belfry function pause bill 2>&1"); !strings.Contains(said, "belfry function resume") {
		t.Errorf("the pause does not say how to resume: %s", said)
	}

	n.do("function.update", fields{"id": "bill", "code": n.code("note('edited')")})
	n.item("bill", 1)

	n.apply(lastBusinessDay, "bill", "--overwrite", 0, "1 updated")
	n.restoreFromBackup()
	n.wantNotes()

	n.followRemedy("bill", "the function is paused", "bill")
}
