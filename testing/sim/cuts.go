package sim

import (
	"context"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
)

// shortGrace is the grace of cuts in worlds that last some minutes. It outlasts the retries of a client.
const shortGrace = 70 * time.Second

// planCuts lets half of the worlds lose the beginning of their logs. Call it before live.
func (w *World) planCuts() {
	if w.plan.cuts = w.randomOf("cuts").oneIn(2); w.plan.cuts && w.plan.scale == time.Second {
		w.plan.cutGrace = shortGrace
	}
}

// shortenHistory sets limits of history and asks for erasures, while the other clients work.
func (w *World) shortenHistory() {
	const requests = 8
	c := newClient(w, "historian")
	for range requests {
		time.Sleep(c.random.between(0, 2*w.plan.length/requests))
		if c.random.oneIn(3) {
			c.limitHistory(pick(c.random, []string{"1h", "6h"}), "1MiB")
		} else {
			c.ask(command{verb: "history.cut", entity: "history", in: struct{}{}})
		}
	}
}

func (c *client) limitHistory(keep, bytes any) {
	c.ask(command{verb: "history.set", entity: "history", in: map[string]any{"keep": keep, "keep_bytes": bytes}})
}

// purge removes messages from the log, and keeps them for the judge.
func (w *World) purge(ctx context.Context, c *condition, before uint64) error {
	if c.isCutOff() {
		return errCut
	}
	w.purging.Lock()
	defer w.purging.Unlock()
	for seq := uint64(len(w.purged)) + 1; seq < before; seq++ {
		m, err := w.store.Get(ctx, seq)
		if err != nil {
			w.fail("the log is purged before %d, and lacks %d: %v", before, seq, err)
			return err
		}
		w.purged = append(w.purged, m)
	}
	return w.store.Purge(ctx, before)
}

// cutLogsMax bounds the cuts of a world that are judged. Each costs two folds.
const cutLogsMax = 4

// cutLogs returns logs that a node may have found. Each begins at or before a mark, and ends after its cut was cleared.
func (w *World) cutLogs(whole []eventlog.Message) (logs [][]eventlog.Message) {
	rng := w.randomOf("cut logs")
	for n, m := range whole {
		events, _ := eventlog.Decode(m.Body) // the judge reports a failure
		for _, e := range events {
			if d, is := e.Data.(*eventlog.HistoryCleared); is && d.Done {
				kept, later := rng.number(int(d.FirstSeq)-1), rng.number(len(whole)-n)
				logs = append(logs, whole[int(d.FirstSeq)-1-pick(rng, []int{0, 0, kept}):n+1+pick(rng, []int{0, later})])
			}
		}
	}
	for w.cuts = len(logs); len(logs) > cutLogsMax; {
		n := rng.number(len(logs))
		logs = append(logs[:n], logs[n+1:]...)
	}
	return logs
}

// judgeOldSeal checks that a seal from before the cut is refused. A violation would accuse a sound log.
func (w *World) judgeOldSeal(seal eventlog.Seal) {
	if p := w.nodes[0].process(); p != nil {
		_, _, err := p.service.Ask(context.Background(), "audit.verify", api.Admin, "", fmt.Appendf(nil, `{"seal":"%s"}`, seal))
		if !api.Is(err, api.NotFound) {
			w.fail("audit.verify with a seal from before the cut returns the error %v, want not_found", err)
		}
	}
}

// judgeCuts judges logs without their beginnings. It returns the hashes of their states, and those of the whole log at the
// same sequences. The last log is the one that the nodes have.
func (w *World) judgeCuts(v *check.Verdict) (hashes []check.Hash) {
	whole := w.messages()
	logs := w.cutLogs(whole)
	if len(w.purged) > 0 {
		logs = append(logs, whole[len(w.purged):])
		w.judgeOldSeal(eventlog.Seal{}.Next(1, whole[0].Body))
	}
	for _, log := range logs {
		name, last := fmt.Sprintf("the log from %d", log[0].Seq), log[len(log)-1].Seq
		for _, x := range check.Log(commitsOf(log)).Violations {
			x.Text = fmt.Sprintf("in %s to %d: %s", name, last, x.Text)
			v.Note(x)
		}
		saved := w.randomOf(name).number(len(log))
		hashes = append(hashes, w.hashOfFold(name, log[:saved], log[saved:]), w.hashOfFold(check.FullFold, whole[:last]))
	}
	return hashes
}
