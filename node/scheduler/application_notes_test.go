package scheduler_test

import (
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

func TestANoteNamesTheExecutorsWithOtherCodeThanTheAppliedOne(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createTasks("mail")
		h.do(h.edit(eventlog.EntityFunction, `{"id":"`+eventlog.PrefixFunction+`mail","applied":{"project":"shop","file":"app:shop"}}`))
		for name, task := range map[string]wire.Task{
			"same": {Name: "mail", Hash: "2"}, "old": {Name: "mail", Hash: "1"}, "retyped": {Name: "mail", Hash: "2", TypesHash: "1"}, "unhashed": {Name: "mail"},
		} {
			e := h.startExecutor(name, "i1", 1, succeed(time.Second), func(e *executor) { e.define("default", "", task) })
			t.Cleanup(e.kill)
		}
		time.Sleep(time.Second)

		notes := func() (text string) {
			h.see(func(*projection.State) { text = strings.Join(h.Live().ApplicationNotes(), "; ") })
			return text
		}
		if got := notes(); got != "" {
			t.Errorf("after an apply without hashes: got %q", got)
		}

		h.updateFunction("mail", api.FunctionInput{Task: &eventlog.Task{Name: "mail", Hash: "2"}})
		if got := notes(); !strings.Contains(got, "executors old, retyped differ") {
			t.Errorf("got %q", got)
		}
	})
}

func TestANoteNamesOnlyTheTasksThatApplyWouldCreate(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.serveTasks(wire.Task{Name: "belfry.beat.shop.report", Obsolete: true}, wire.Task{Name: "mail"})

		h.see(func(*projection.State) {
			if got := strings.Join(h.Live().ApplicationNotes(), "; "); !strings.HasPrefix(got, "1 of the tasks") || !strings.Contains(got, `"mail"`) {
				t.Errorf("got %q", got)
			}
		})
	})
}
