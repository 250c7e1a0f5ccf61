package scheduler

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"slices"
	"time"

	"github.com/belfryhq/belfry/projection"
)

// hashes compare this node's state with that of other nodes. At each AuditEvery-th message, all
// nodes publish the hash of their state.
type hashes struct {
	cfg         *Config
	loop        *loop
	decider     *decider
	comparisons map[uint64]*comparison // by sequence
}

// comparisonsMax bounds the comparisons under way. When there are more, all are dropped.
const comparisonsMax = 64

// stateHash is a node's hash of its state after all events up to a sequence.
type stateHash struct {
	Node   string `json:"node"`
	Stream string `json:"stream"`
	Seq    uint64 `json:"seq"`
	Sum    uint64 `json:"sum,string"`
}

// comparison has the hashes of one sequence.
type comparison struct {
	since time.Time
	sums  map[string]uint64 // by node
}

// subject is where a node publishes its hashes. During a rolling upgrade, releases that keep other
// fields have other hashes, so they have another subject.
func (h *hashes) subject(node string) string {
	return h.cfg.Prefix.String() + ".hash." + projection.Form() + "." + node
}

// publish sends the hash of a checkpoint, if nodes compare their states at its sequence.
func (h *hashes) publish(seq, sum uint64) {
	if !h.cfg.audits(seq) {
		return
	}
	own := stateHash{h.cfg.Node, h.cfg.Stream, seq, sum}
	h.add(own)
	body, err := json.Marshal(own)
	if err == nil {
		err = h.cfg.Bus.Publish(h.subject(h.cfg.Node), body)
	}
	if err != nil {
		h.cfg.Logger.Debug("the hash of the state could not be sent", "seq", seq, "error", err)
	}
}

// receive takes another node's hash.
func (h *hashes) receive(_ string, body []byte) {
	var other stateHash
	if json.Unmarshal(body, &other) == nil && other.Node != h.cfg.Node && other.Stream == h.cfg.Stream {
		h.loop.post(func() { h.add(other) })
	}
}

func (h *hashes) add(hash stateHash) {
	c := h.comparisons[hash.Seq]
	if c == nil {
		if len(h.comparisons) >= comparisonsMax {
			clear(h.comparisons)
		}
		c = &comparison{since: time.Now(), sums: map[string]uint64{}}
		h.comparisons[hash.Seq] = c
	}
	c.sums[hash.Node] = hash.Sum
}

// compare looks at the sequences for which all nodes had time to answer. If at least half of the
// nodes have another hash than this one, this node cannot trust its state.
func (h *hashes) compare() {
	for seq, c := range h.comparisons {
		if time.Since(c.since) < 2*h.cfg.Housekeeping {
			continue
		}
		delete(h.comparisons, seq)
		ours, known := c.sums[h.cfg.Node]
		if !known {
			continue
		}
		var differ []string
		for node, sum := range c.sums {
			if sum != ours {
				differ = append(differ, node)
			}
		}
		slices.Sort(differ)
		switch {
		case 2*len(differ) >= len(c.sums):
			h.decider.noteViolation(fmt.Errorf("P1: at sequence %d, the state is not the same as on nodes %v", seq, differ))
		case len(differ) > 0:
			h.cfg.Logger.Error("some nodes have read the event log differently: restart them, and report this", "seq", seq, "nodes", differ)
		}
	}
}

// Sample is this node's hash of its state after all events up to Seq, and no others.
type Sample struct{ Seq, Hash uint64 }

// Sample returns the hash of the present state.
func (s *Scheduler) Sample(ctx context.Context) (sample Sample, err error) {
	err = s.Query(ctx, func(v *projection.Snapshot) error {
		sample = Sample{v.Seq(), v.Hash()}
		return nil
	})
	return sample, err
}
