package effects_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// The rules that a finding names. testing/README.md explains them.
const (
	ruleStart     = "claimed is not started"
	ruleOrder     = "a key is a queue"
	ruleContext   = "context is inherited"
	ruleFailures  = "a failure counts when it ends"
	ruleFinished  = "finished work is not done again"
	ruleSnooze    = "a snooze is a retry"
	ruleAccounted = "all work is accounted for"
)

const actionsPerSeed = 80

// TestModel draws a setup and an operator's actions from each seed. It compares the journal with what the actions promise.
// Real processes decide the timing, so each check accepts every order that the journal does not rule out.
func TestModel(t *testing.T) {
	setting.Long(t)
	first := setting.Number[uint64](t, "EFFECTS_SEED", 1)
	seeds := setting.Number[uint64](t, "EFFECTS_SEEDS", 5)
	program := cluster.QuickCuts(t)

	for seed := first; seed < first+seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			m := newModel(t, program, seed)
			defer m.explain("effects", seed)

			for range actionsPerSeed {
				m.act()
				time.Sleep(time.Duration(m.rand.IntN(60)) * time.Millisecond) // varies what the next action meets
			}

			m.checkAttention()
			m.finish()
			m.checkJournal()
			m.verifyLog()
			m.node.checkLog()
		})
	}
}

// model plays an operator, and remembers what Belfry has promised.
type model struct {
	t     *testing.T
	node  *node
	rand  *rand.Rand
	setup modelSetup

	epoch    int // counts the starts of the node
	work     []*modelWork
	queues   map[string][]string // the names of the work of each key, in the order of acceptance
	batches  [][]*modelWork      // the items of one request each
	holds    map[string]*modelHold
	runs     map[string]api.Run // as last seen, since pruning removes runs
	resolved map[string]bool    // runs that run.resolve may have covered
	alarms   int                // messages that the rule "alarm" has accepted
	pruning  pruningPhase
}

// modelWork is a piece of work that Belfry has accepted. Its reruns have the same name.
type modelWork struct {
	name    string
	group   string
	run     string // "" for an occurrence of a backfill
	key     string
	rule    string
	trigger string
	// mayCancel is set once an action allows Belfry to cancel the work.
	mayCancel bool
	// never is why the work's code must never begin.
	never string
}

// finding reports that a rule is broken.
func (m *model) finding(rule, format string, args ...any) {
	m.t.Helper()
	m.t.Errorf("[%s] %s", rule, fmt.Sprintf(format, args...))
}

// patience is how long a test waits for stuck work.
func patience(t *testing.T) time.Duration {
	return time.Duration(setting.Number(t, "EFFECTS_PATIENCE", int(wait.Timeout.Seconds()))) * time.Second
}

// eventually reports a finding if a problem lasts. problem returns "" when it is gone.
func (m *model) eventually(rule string, problem func() string) bool {
	m.t.Helper()
	deadline := time.Now().Add(patience(m.t))

	for {
		text := problem()
		if text == "" {
			return true
		}
		if time.Now().After(deadline) {
			m.finding(rule, "%s", text)
			return false
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// explain saves the journal and the events of a seed with findings. target is the test's target of make.
func (m *model) explain(target string, seed uint64) {
	if !m.t.Failed() {
		return
	}

	file, err := os.CreateTemp("", fmt.Sprintf("belfry-%s-%d-*.txt", target, seed))
	m.node.must(err)
	defer file.Close()
	m.t.Logf("%s has the journal; play it again with: make %s %s_SEED=%d %[3]s_SEEDS=1", file.Name(), target, strings.ToUpper(target), seed)

	var text strings.Builder
	for _, l := range m.journal() {
		fmt.Fprintln(&text, time.UnixMilli(l.MS).UTC().Format("15:04:05.000"), cmp.Or(l.Function, "operator"), l.Run, l.Attempt, l.Task, l.What, l.Value)
	}
	events, _, _ := m.node.process.Belfry("audit", "events", "--all", "-o", "json")

	_, err = file.WriteString(text.String() + events + m.node.process.Stderr())
	m.node.must(err)
}

func (m *model) chance(percent int) bool { return m.rand.IntN(100) < percent }

// pick draws one of the choices; the zero value if there are none. It uses one random number in any case, so that timing
// has little effect on later draws.
func pick[T any](m *model, choices ...T) (choice T) {
	place := m.rand.Float64()
	if len(choices) == 0 {
		return choice
	}
	return choices[int(place*float64(len(choices)))]
}
