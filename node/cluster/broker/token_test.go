package broker

import (
	"os"
	"strings"
	"testing"
)

// A test of the program tries each row as each role.
func TestEachSubjectOfACallerHasARowInTheManual(t *testing.T) {
	manual, err := os.ReadFile("../../manual/reference/endpoints.md")
	if err != nil {
		t.Fatal(err)
	}
	most := userPermissions("belfry", Grant{User: "USER", Inbox: "_INBOX_USER", Feed: true, Server: true})
	for action, subjects := range map[string][]string{"publish": most.Publish.Allow, "subscribe": most.Subscribe.Allow} {
		for _, subject := range subjects {
			if !strings.Contains(string(manual), "\n| `"+action+" "+subject+"` |") {
				t.Errorf("node/manual/reference/endpoints.md has no row for %s %s", action, subject)
			}
		}
	}
}
