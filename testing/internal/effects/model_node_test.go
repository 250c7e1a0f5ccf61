package effects_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

type pruningPhase int

const (
	unmarked pruningPhase = iota
	marked
	pruned
)

// prune first sets a mark in the history. The next time, it removes what came before that mark.
func (m *model) prune() {
	switch m.pruning {
	case unmarked:
		m.setBoundary("c", 22)
		m.pruning = marked
	case marked:
		m.listJobs(fields{})
		m.verifyLog()
		m.pruneTo("4MiB")
		m.pruning = pruned
	case pruned:
	}
}

// setBoundary sets a retention boundary behind fillers of 200 KB each. They must outweigh all later events, so that
// pruning stops at this boundary.
func (m *model) setBoundary(function string, fillers int) {
	for range fillers {
		filler := m.node.item(function, strings.Repeat("x", 200_000), fields{"after": "1d"})
		m.node.do("item.update", fields{"id": eventlog.ItemOfRun(filler), "data": fields{}})
		m.node.do("run.cancel", fields{"id": filler})
	}

	m.do("history.set", fields{"keep_bytes": "1GiB"})
	m.awaitEvent("begun", "")
}

// pruneTo prunes once. size must be a little less than the fillers.
func (m *model) pruneTo(size string) {
	m.do("history.set", fields{"keep_bytes": size})
	m.awaitEvent("cleared", "done:true")
	m.do("history.set", fields{"keep_bytes": "0"})
}

func (m *model) awaitEvent(verb, containing string) {
	m.eventually(ruleAccounted, func() string {
		answer, err := try[fields](m.node, "audit.events", fields{"verbs": []string{verb}, "newest": true, "limit": 1})
		events, _ := answer["events"].([]any)
		if len(events) == 0 || !strings.Contains(fmt.Sprint(events), containing) {
			return fmt.Sprintf("the event history.%s is missing (%v)", verb, err)
		}
		return ""
	})
}

func (m *model) restart() {
	m.node.must(m.node.process.Stop())
	m.startAgain("stopped")
}

func (m *model) kill() {
	m.node.process.Kill()
	m.startAgain("killed")

	// A lost attempt counts as a start.
	m.do("limit.delete", fields{"id": "rationed"}, api.NotFound)
}

func (m *model) startAgain(after string) {
	m.node.checkLog()
	if m.chance(50) { // the node then folds the log again
		m.node.must(os.RemoveAll(filepath.Join(m.node.process.Dir, datadir.StoreDir)))
	}

	m.nextEpoch()
	m.note(after, "")
	m.node.process.Start()
	m.node.client = m.node.process.Client(api.Admin)
}

// verifyLog runs the log verifier.
func (m *model) verifyLog() {
	stdout, stderr, status := m.node.process.Belfry("audit", "verify")
	if status != 0 {
		m.t.Errorf("belfry audit verify: %s%s", stdout, stderr)
	}
}
