package sim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/testing/history"
)

// commits returns the log in the form that the judge reads.
func (w *World) commits() []check.Commit { return commitsOf(w.messages()) }

func commitsOf(messages []eventlog.Message) (all []check.Commit) {
	for _, m := range messages {
		all = append(all, check.Commit{Seq: m.Seq, Subject: eventlog.DefaultPrefix.Subject(m.Node), Body: m.Body})
	}
	return all
}

// messages returns the whole log, including what was purged.
func (w *World) messages() []eventlog.Message {
	w.purging.Lock()
	defer w.purging.Unlock()
	all := slices.Clone(w.purged)
	info, err := w.store.Info(context.Background())
	if err != nil {
		w.fail("%v", err)
		return nil
	}
	done := errors.New("done")
	err = w.store.Follow(context.Background(), info.FirstSeq, func(m eventlog.Message) error {
		all = append(all, m)
		if m.Seq == info.LastSeq {
			return done
		}
		return nil
	})
	if !errors.Is(err, done) {
		w.fail("%v", err)
	}
	return all
}

// auditErrors returns why nodes are not ready, such as an error that their auditors found.
func (w *World) auditErrors() (all []string) {
	for _, n := range w.nodes {
		if p := n.process(); p != nil {
			if err := p.Ready(); err != nil {
				all = append(all, fmt.Sprintf("node %s is not ready, although all faults have ended: %v", n.name, err))
			}
		}
	}
	return all
}

// judgeProgress checks that each trigger fires, and that the leader decides what is due, after all faults have ended (C2,
// N1). Call it before the triggers are deleted.
func (w *World) judgeProgress(healed time.Time) {
	v := check.Log(w.commits())
	known := len(v.Violations) // those of the log, which judge reports
	now := time.Now()
	v.AllDecided(now.Add(-5 * w.plan.scale))
	v.AllDecidedFor(healed, now.Add(-lateMax*w.plan.scale)) // since an item may wait for a slot
	for _, x := range v.Violations[known:] {
		w.fail("%s", x)
	}
}

// judgeLeader checks that the elected node decides alone, and that every node names it (N1). Call it long after all faults
// have ended.
func (w *World) judgeLeader() {
	elected := ""
	if p := w.raft.leading(); p != nil {
		elected = p.node.name
	}
	for _, n := range w.nodes {
		p := n.process()
		if p == nil {
			continue // hashes reports it
		}
		if decides := p.CheckLeader() == nil; decides != (n.name == elected) || p.Leader() != elected {
			w.fail("N1: long after the last fault, node %s takes node %q for the leader (it decides itself: %t), and %q is elected", n.name, p.Leader(), decides, elected)
		}
	}
}

// judge returns the verdict of eventlog/check on the log, the answers, the journal and the states of the nodes. Call it
// between recover and stop.
func (w *World) judge() *check.Verdict {
	hashes, living := w.hashes(), []string{}
	for _, n := range w.nodes {
		living = append(living, n.name)
	}
	w.failures = append(w.failures, w.auditErrors()...)
	w.judgeLeader()
	w.judgeLosses()
	commits := w.commits()
	v := check.Log(commits)
	v.Lateness = lateMax * w.plan.scale
	for _, f := range w.faults.all() {
		if f.Kind == faultClock {
			v.Skew = skewMax * w.plan.scale
		}
	}
	v.Faults(w.faults.all())
	v.History(history.MarkReads(w.history.All(), commits))
	v.Lines(w.journal.All())
	v.Owned(living...)
	v.AllEnded()
	v.AllResolved()
	v.Hashes(append(hashes, w.judgeCuts(v)...))
	if w.plan.ledgers {
		w.judgeLedgers(commits, v)
	}
	return v
}

const (
	// lateMax is how many units of time a run may wait for a slot when there is no fault. See plan.runTime.
	lateMax = 60
	// skewMax is how much the clocks of two nodes may differ, in units of time.
	skewMax = 21
)
