package jetstream

import (
	"fmt"
	"log/slog"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// Config is how a log is created and used. The zero value is a log on one server.
type Config struct {
	// Prefix names the stream and its subjects. Defaults to eventlog.DefaultPrefix.
	Prefix eventlog.Prefix
	// Replicas is how many servers Create puts the stream on: 1, 3 or 5. Open uses the stream's own number.
	// Defaults to 1.
	Replicas int
	// Compress has the server of a stream that Create makes compress each full block. Only set it for a single server whose
	// files blocks.UnpackNewest prepares. Defaults to false.
	Compress bool
	// Identity tells the stream that Create makes from all others of its name: see Log.Identity. Defaults to the time of its
	// creation.
	Identity string
	// FirstSeq is the first sequence of the stream that Create makes for a restore, with an Identity. Defaults to 1.
	FirstSeq uint64
	// AppendTimeout bounds one try of Append; then its outcome is unknown.
	// Defaults to 2s.
	AppendTimeout time.Duration
	// ReadTimeout bounds Get, Info and Open. Defaults to 5s.
	ReadTimeout time.Duration
	// Heartbeat is how often the server sends a heartbeat while Follow has nothing to deliver. After three
	// missed ones Follow reads on with a new consumer, for which it waits twice as long. It is at least 100ms.
	// Defaults to 500ms and, with several replicas, to 250ms, so that the loss of a server costs a second.
	Heartbeat time.Duration
	// TailCheck is how often an idle Follow asks for the stream's last sequence: a server that cannot read a
	// message stays silent.
	// Defaults to 2s and, with several replicas, to 1s.
	TailCheck time.Duration
	// DamageConfirmedAfter is how long several replicas must look damaged before they count as damaged.
	// Defaults to eventlog.DamageConfirmedAfter.
	DamageConfirmedAfter time.Duration
	// Logger gets a line when Follow needs a new consumer. Defaults to none.
	Logger *slog.Logger
}

// WithDefaults fills absent fields.
func (c Config) WithDefaults() Config {
	if c.Replicas == 0 {
		c.Replicas = 1
	}
	if c.AppendTimeout == 0 {
		c.AppendTimeout = 2 * time.Second
	}
	if c.ReadTimeout == 0 {
		c.ReadTimeout = 5 * time.Second
	}
	if c.Heartbeat == 0 {
		c.Heartbeat = 500 * time.Millisecond
		if c.Replicas > 1 {
			c.Heartbeat = 250 * time.Millisecond
		}
	}
	if c.TailCheck == 0 {
		c.TailCheck = 2 * time.Second
		if c.Replicas > 1 {
			c.TailCheck = time.Second
		}
	}
	if c.DamageConfirmedAfter == 0 {
		c.DamageConfirmedAfter = eventlog.DamageConfirmedAfter
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return c
}

// Validate returns an error for a number of replicas that cannot work. Call it after WithDefaults.
func (c Config) Validate() error {
	if c.Replicas != 1 && c.Replicas != 3 && c.Replicas != 5 {
		return fmt.Errorf("replicas is %d: set it to 1, 3 or 5", c.Replicas)
	}
	return nil
}
