package service

import (
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
)

// The update would store the lock of the code that it has read beside the code of the other one.
func TestNewFilesDoNotJoinCodeThatHasChangedDuringTheirCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.onCheck = func() {
			c.onCheck = nil
			c.must("a", "function.update", "", `{"id":"hello","code":"pass # 2"}`)
		}
		const update = `{"id":"hello","files":{"a.txt":""}}`
		if _, err := c.ask("a", "function.update", "", update); !api.Is(err, api.Conflict) {
			t.Fatalf("got %v, want %s", err, api.Conflict)
		}
		c.must("a", "function.update", "", update)
	})
}
