package samework_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/projection/work"
)

// Other services have stored this key, so a rerun after an upgrade must send the same.
func TestTheIDOfACallNeverChanges(t *testing.T) {
	const want = "4d3653e6-4213-825b-8820-3098613e6ad0"

	if got := work.UUID(samework.CallID("caller", "step", "fun_1", "mark", 2)); got != want {
		t.Errorf("the call has the id %s, want %s", got, want)
	}
}
