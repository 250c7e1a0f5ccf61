package cluster

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/wait"
)

// LongJournalCode is JournalCode whose runs also last until the file exists that their data names as until.
const LongJournalCode = JournalCode + `
def execute(current_user, journal, seconds=0, until=None, **kwargs):
    note(journal, "begin")
    time.sleep(seconds)
    while until and not os.path.exists(until):
        time.sleep(0.1)
    note(journal, "end")
    return {"attempt": valstorm.run.attempt}
`

// StartLongRuns gives each of so many executors a run of LongJournalCode that lasts until finish is called. A fault shows on
// such a run, while a short one has mostly ended before any timer expires.
//
// create stores an item that is due and has this data, and returns its id.
func StartLongRuns(t testing.TB, c *client.Client, journal string, executors int, create func(data map[string]any) string) (finish func()) {
	t.Helper()
	gate := filepath.Join(t.TempDir(), "finish")

	occupied := map[string]bool{}
	for len(occupied) < executors {
		item := create(map[string]any{"journal": journal, "until": gate})
		id := "run_" + strings.TrimPrefix(item, "sci_")

		wait.Until(t, "the long run "+id+" has begun", func() bool {
			return slices.ContainsFunc(JournalLines(t, journal), func(l check.Line) bool { return l.ID == id })
		})

		run, err := c.GetRun(wait.Context(t), id)
		if err != nil {
			t.Fatal(err)
		}
		occupied[run.Executor] = true
	}

	return func() {
		if err := os.WriteFile(gate, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// Repeat is two starts of the same run.
type Repeat struct{ Earlier, Later check.Line }

// Repeats returns each start in a journal that follows another one of its run.
func Repeats(lines []check.Line) (repeats []Repeat) {
	last := map[string]check.Line{}
	for _, line := range lines {
		if earlier, begun := last[line.ID]; begun {
			repeats = append(repeats, Repeat{earlier, line})
		}
		last[line.ID] = line
	}
	return repeats
}
