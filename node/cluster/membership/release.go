package membership

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// Formats are the levels of the formats that a node's release writes and reads. Two nodes can work
// together if each can read what the other writes.
type Formats struct {
	// Commands is the level of the commands in Raft's log, State that of its snapshots. Start
	// sets both.
	Commands Level `json:"commands"`
	State    Level `json:"state"`
	// Events is the level of the event log, Executors that of the messages to executors.
	Events    Level `json:"events"`
	Executors Level `json:"executors"`
}

// Level grows with each change that an older reader would not understand.
type Level struct {
	Reads  int `json:"reads"`  // the highest that it can read; it can read all lower ones, too
	Writes int `json:"writes"` // from its start on; the members may agree on newer events: see Cluster.EventLevel
}

// Both returns the level of a release that writes the highest level that it can read.
func Both(n int) Level { return Level{Reads: n, Writes: n} }

// CheckReleases asks the other nodes whether their releases can work with this one. It changes nothing in the data
// directory, so that the former release can still start the node. The error is ErrMixed if a node that answers has
// an incompatible release, or if the cluster writes events that this release cannot read.
func CheckReleases(ctx context.Context, cfg Config) error {
	cfg = cfg.WithDefaults()
	state, _ := StoredState(cfg.Dir) // a damaged store is an error of the start itself
	if err := cfg.Self.checkReads(state.EventLevel); err != nil {
		return fmt.Errorf("%w; nothing in %s has changed", err, cfg.Dir)
	}
	addrs := cfg.Join
	for _, m := range state.Members {
		addrs = append(slices.Clip(addrs), m.Raft)
	}
	ctx, cancel := context.WithTimeout(ctx, greetTimeout)
	defer cancel()
	starting := &client{cfg: cfg, cluster: func() string { return "" }}
	for _, r := range starting.greet(ctx, addrs) {
		if errors.Is(r.err, ErrMixed) { // also beside compatible nodes, which would let this one write what that node cannot read
			return fmt.Errorf("%w; nothing in %s has changed", r.err, cfg.Dir)
		}
	}
	return nil
}

// rollsFrom is the oldest release that can run beside this one. It reads the events of eventlog.BaseSchema.
const rollsFrom = "0.7.0"

// incompatible returns why this node cannot work with another and what to do, or "".
func (c Config) incompatible(other Member, otherFormats Formats) string {
	const stopAll = "stop all nodes, copy their data directories, and start all with the newer release"

	own := c.Formats
	for _, format := range []struct {
		name       string
		own, other Level
	}{
		{"commands", own.Commands, otherFormats.Commands},
		{"snapshots of the cluster's state", own.State, otherFormats.State},
		{"events", own.Events, otherFormats.Events},
		{"messages to executors", own.Executors, otherFormats.Executors},
	} {
		switch {
		case format.own.Writes > format.other.Reads:
			return cannotRead(c.Self, format.name, format.own.Writes, other, format.other.Reads) + ": upgrade all nodes to " + rollsFrom + " first, or " + stopAll
		case format.other.Writes > format.own.Reads:
			return cannotRead(other, format.name, format.other.Writes, c.Self, format.own.Reads) + ": " + stopAll
		}
	}
	return ""
}

func cannotRead(writer Member, what string, writes int, reader Member, reads int) string {
	return fmt.Sprintf("node %s (%s) writes %s of level %d, node %s (%s) reads up to %d",
		writer.Name, writer.Version, what, writes, reader.Name, reader.Version, reads)
}
