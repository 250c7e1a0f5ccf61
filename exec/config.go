package exec

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// Limits of an executor, each with its reason.
const (
	// inboxMax bounds the received messages that wait to be handled.
	inboxMax = 8 * wire.WindowMax
	// The last storedMax attempts, or more, are remembered after their reports were stored. So a
	// late copy of their Run is not executed again.
	storedMax = 4 * wire.WindowMax
	// codesMax and codeBytesMax bound the cache of code.
	codesMax     = 4096
	codeBytesMax = 64 << 20
	// checksMax bounds the checks that wait or are in progress.
	checksMax = 64
	// After repeating repeatBytesMax of reports, an executor pauses for repeatPause. So it sends
	// at most about 80 MB/s, and does not flood the network when the leader is gone.
	repeatBytesMax = 4 << 20
	repeatPause    = 50 * time.Millisecond
	// heartbeatGap is the shortest time between two heartbeats when the window changes.
	// It grows by heartbeatGapEach for each attempt, as a heartbeat lists them all.
	heartbeatGap     = 2 * time.Millisecond
	heartbeatGapEach = 200 * time.Microsecond
	// windowEvery is how often the window is computed anew while runs come and go.
	windowEvery = 5 * time.Millisecond
	// killMax is how long a Runtime may take to stop a run after the run's context ended.
	killMax = 10 * time.Second
	// flushMax is how long the server may take to confirm that it has all messages.
	flushMax = 5 * time.Second
)

// BaseSlotsMin is the least default for the base of automatic slots, so that runs that wait overlap on a small machine too.
const BaseSlotsMin = 4

// Config of an Executor.
type Config struct {
	// Prefix of the subjects. It must be the node's. Defaults to wire.DefaultPrefix.
	Prefix wire.Prefix
	// Name of the executor. Required: a-z, 0-9 and "-", at most 32.
	Name string
	// Pool that the executor takes runs of. Defaults to "default".
	Pool string
	// Slots is how many runs can execute at the same time. Defaults to automatic slots: the number of
	// processors, at least 4, and more while runs are long. WithDefaults sets that base number.
	Slots int
	// BaseSlots replaces the base number of automatic slots. It cannot be combined with Slots. Optional.
	BaseSlots int
	// Grace is how long Stop lets runs go on before it stops them. Defaults to 5s.
	Grace time.Duration
	// NoGrace makes Stop end runs at once.
	NoGrace bool
	// FlushMax is how long Stop waits for its last reports to be stored.
	// Defaults to 1s.
	FlushMax time.Duration
	// GraceForReports makes Stop first use the rest of Grace to have its reports stored, even while no leader responds.
	// Set it if the nodes may come back meanwhile. Defaults to false.
	GraceForReports bool
	// HeartbeatEvery is the interval of heartbeats. Defaults to wire.HeartbeatEvery.
	HeartbeatEvery time.Duration
	// ReportEvery is how often a report is repeated. Defaults to wire.ReportEvery.
	ReportEvery time.Duration
	// HandBackAfter is how long a run waits for a slot before it is handed back. Defaults to
	// wire.HandBackAfter.
	HandBackAfter time.Duration
	// LeaderSilence is how long the leader may be silent before the executor accepts nodes with another event log.
	// Defaults to wire.LostAfter.
	LeaderSilence time.Duration
	// Stopping is closed when the program around the executor begins to stop, which may be long before it calls
	// Stop. Optional.
	Stopping <-chan struct{}
	// CheckMax is how long a Check may take, including the wait for other checks. Defaults to 10s.
	CheckMax time.Duration
	// Variables are reloaded when a node asks for it. Defaults to nil: the executor refuses reloads.
	Variables *Variables
	// Observer sees the output and the outcome of each attempt. Optional.
	Observer Observer
	// Logger defaults to slog.Default().
	Logger *slog.Logger

	defaultSlots int   // what WithDefaults has put into Slots
	gauge        gauge // tests replace the machine
}

// automatic says that the caller has not chosen Slots. Call it after WithDefaults.
func (c Config) automatic() bool { return c.Slots == c.defaultSlots }

// WithDefaults returns c with its empty fields set.
func (c Config) WithDefaults() Config {
	if c.Pool == "" {
		c.Pool = "default"
	}
	if c.Slots == 0 {
		c.Slots = cmp.Or(c.BaseSlots, max(BaseSlotsMin, runtime.NumCPU()))
		c.defaultSlots = c.Slots
	}
	for _, d := range []struct {
		value    *time.Duration
		standard time.Duration
	}{
		{&c.Grace, 5 * time.Second},
		{&c.FlushMax, time.Second},
		{&c.HeartbeatEvery, wire.HeartbeatEvery},
		{&c.ReportEvery, wire.ReportEvery},
		{&c.HandBackAfter, wire.HandBackAfter},
		{&c.LeaderSilence, wire.LostAfter},
		{&c.CheckMax, 10 * time.Second},
	} {
		if *d.value == 0 {
			*d.value = d.standard
		}
	}
	if c.NoGrace {
		c.Grace = 0
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	return c
}

// Validate returns the first mistake in c. Call it after WithDefaults.
func (c Config) Validate() error {
	switch {
	case !wire.ValidName(c.Name):
		return fmt.Errorf("exec: the name %q cannot be used: give 1 to 32 of a-z, 0-9 and -, not beginning with -", c.Name)
	case !wire.ValidName(c.Pool):
		return fmt.Errorf("exec: the pool %q cannot be used: give 1 to 32 of a-z, 0-9 and -, not beginning with -", c.Pool)
	case !wire.ValidName(c.Prefix.String()):
		return fmt.Errorf("exec: the prefix %q cannot be used: give 1 to 32 of a-z, 0-9 and -, not beginning with -", c.Prefix)
	case c.Slots < 1 || c.Slots > wire.WindowMax:
		return fmt.Errorf("exec: %d slots cannot be used: give 1 to %d, or 0 for the default", c.Slots, wire.WindowMax)
	case c.BaseSlots != 0 && !c.automatic():
		return errors.New("exec: fixed slots and base slots cannot be combined: give only one of them")
	case min(c.Grace, c.FlushMax, c.HeartbeatEvery, c.ReportEvery, c.HandBackAfter, c.LeaderSilence, c.CheckMax) < 0:
		return errors.New("exec: no duration may be negative: give a positive one, or 0 for the default")
	}
	return nil
}
