package leader

import (
	"encoding/json/v2"
	"sync/atomic"
)

func (c Config) heartbeatSubject() string { return c.Prefix + ".node.alive" }

// Condition is the part of a heartbeat that describes a node's problems, and what may cause some.
type Condition struct {
	// Problem says what is wrong with the node and what to do, or is "".
	Problem string `json:"problem,omitzero"`
	// ProblemKinds has the kinds of Problem, separated by spaces.
	ProblemKinds string `json:"problem_kinds,omitzero"`
	// BackupMissing is since when a scheduled backup of the node has failed or is overdue, in milliseconds since 1970; or 0.
	BackupMissing int64 `json:"backup_missing,omitzero"`
	// Full says that the node's copy of the event log has no room to grow.
	Full bool `json:"full,omitzero"`
	// TZData is the release of the node's database of time zones.
	TZData string `json:"tzdata,omitzero"`
	// Erased is the request of the last erasure that the node has completed in its files.
	Erased uint64 `json:"erased,omitzero"`
	// Doubt is the node's projection.State.Doubt.
	Doubt uint64 `json:"doubt,omitzero"`
	// FsyncMicros is how long an fsync takes on the node's disk, and FsyncPeakMicros its highest value in the last minutes.
	// They are 0 if the node has not measured them.
	FsyncMicros     int64 `json:"fsync_us,omitzero"`
	FsyncPeakMicros int64 `json:"fsync_peak_us,omitzero"`
	// DiskSlow says that fsyncs take too long. That is no Problem: the node works, and may lead if no other one is faster.
	DiskSlow bool `json:"disk_slow,omitzero"`
}

type heartbeat struct {
	Node    string `json:"node"`
	Process string `json:"process"`
	// Leaving says that the node will stop.
	Leaving bool `json:"leaving"`
	// Ready says that the node may lead.
	Ready bool `json:"ready"`
	// Wall is the sender's time of day, in nanoseconds since 1970.
	Wall int64 `json:"wall"`
	// Uptime is the sender's monotonic time, in nanoseconds.
	Uptime int64 `json:"uptime"`
	// Echoes has the last Uptime of each process that the sender hears, plus the time since it arrived: see roundTrip.
	Echoes map[string]int64 `json:"echoes,omitzero"`
	// WrongClocks has the nodes whose clocks a majority has found wrong, for nodes that have started since.
	WrongClocks []string `json:"wrong_clocks,omitzero"`
	// Hears has the nodes whose heartbeats reach the sender.
	Hears []string `json:"hears,omitzero"`
	// SecretKeys has the ids of the keys in the sender's secrets.key.
	SecretKeys []string `json:"secret_keys,omitzero"`
	Condition
}

// sender sends this node's heartbeats.
type sender struct {
	cfg     Config
	nodes   *nodes
	sending chan struct{} // holds a token while a heartbeat is made and sent
	leaving atomic.Bool
}

// send sends a heartbeat. It sends only one at a time. Otherwise an older heartbeat could
// arrive after the one that says that this node leaves.
func (s *sender) send() {
	s.sending <- struct{}{}
	defer func() { <-s.sending }()
	right, wrong := s.nodes.ownClock()
	h := heartbeat{
		Node: s.cfg.Node, Process: s.cfg.Process, Leaving: s.leaving.Load(), WrongClocks: wrong,
		Hears: s.nodes.hears(),
	}
	h.SecretKeys, _ = s.cfg.secretKeys()
	h.Ready, h.Condition = !h.Leaving && right && s.cfg.Ready() == nil, s.cfg.Condition()
	s.nodes.stamp(&h)
	body, err := json.Marshal(h)
	if err == nil {
		err = s.cfg.Bus.Publish(s.cfg.heartbeatSubject(), body)
	}
	if err != nil {
		s.cfg.Logger.Warn("this node could not send its heartbeat: trying again", "error", err)
	}
}
