package disk

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/clock"
)

const (
	// The reserve is 1/reserveShare of the disk, but at least reserveMin and at most reserveMax bytes.
	// A node writes less than that in a second.
	reserveShare = 20
	reserveMin   = 4 << 20
	reserveMax   = 128 << 20
	// The node warns when less than lowReserves times the reserve is free. After it has refused
	// commands, it accepts them again when againReserves times the reserve is free.
	lowReserves   = 4
	againReserves = 2
	// lowInterval is how often an almost full disk is measured: a small one fills fast.
	lowInterval = 50 * time.Millisecond
	// startBytesMin is how much must be free to open the streams at a start.
	startBytesMin = reserveMin / 2
	// topic is the topic of logging.Alarm and logging.State.
	topic = "disk"
)

// Space is the free space of a disk. It is safe for concurrent use.
type Space struct {
	dir  string
	log  *slog.Logger
	life *lifecycle.Life

	free, reserve atomic.Int64
	full          atomic.Bool // only the reserve is free, or less
	low           atomic.Bool // the disk is almost full, or full
}

// New returns the space of the disk that holds dir. Until it is measured, it counts as having room.
func New(dir string, log *slog.Logger) *Space {
	return &Space{dir: dir, log: log, life: lifecycle.New()}
}

// Size returns the size of the disk of dir, and how much of it this process may still write, in bytes.
func Size(dir string) (total, free int64, err error) {
	var stat syscall.Statfs_t
	if err := syscall.Statfs(dir, &stat); err != nil {
		return 0, 0, err
	}
	return int64(stat.Blocks) * int64(stat.Bsize), int64(stat.Bavail) * int64(stat.Bsize), nil //nolint:unconvert // the fields' types differ from system to system
}

// measure measures the disk, and tells whether full or low has changed. If that fails, nothing changes.
func (s *Space) measure() (changed bool) {
	total, free, err := Size(s.dir)
	return err == nil && s.note(total, free)
}

// note takes a measurement, in bytes.
func (s *Space) note(total, free int64) (changed bool) {
	reserve := min(max(total/reserveShare, reserveMin), reserveMax)
	full := free < reserve || s.Full() && free < againReserves*reserve
	low := free < lowReserves*reserve
	s.free.Store(free)
	s.reserve.Store(reserve)
	wasFull, wasLow := s.full.Swap(full), s.low.Swap(low)
	return full != wasFull || low != wasLow
}

// Free returns how many bytes are free, and the size of the reserve.
func (s *Space) Free() (free, reserve int64) { return s.free.Load(), s.reserve.Load() }

// Spare is how many bytes of events a cut of history may write, although the disk is full. The store takes about as many
// again, and a quarter of the reserve stays for the results of runs.
func (s *Space) Spare() int64 {
	free, reserve := s.Free()
	return (free - reserve/4) / 2
}

// Full says that only the reserve is left, so new work must be refused.
func (s *Space) Full() bool { return s.full.Load() }

// Err returns an error if the disk is full or almost full, which says what to do.
func (s *Space) Err() error {
	free, reserve := s.Free()
	switch {
	case s.Full():
		return fmt.Errorf("disk full: the disk of %s has %d MiB left, which are kept for the results of runs: make room, or shorten the retention with \"belfry history set\", and the node continues by itself", s.dir, free>>20)
	case s.low.Load():
		return fmt.Errorf("the disk of %s is almost full: %d MiB are left, and below %d MiB nothing new is stored: make room", s.dir, free>>20, reserve>>20)
	}
	return nil
}

// CheckStart returns an error if the disk is too full to start. The NATS server would start without
// its streams.
func (s *Space) CheckStart() error {
	s.measure()
	if free, _ := s.Free(); s.Full() && free < startBytesMin {
		return fmt.Errorf("disk full: the disk of %s has %d KiB left, and a start needs %d: make room and start the node again", s.dir, free>>10, startBytesMin>>10)
	}
	return nil
}

// Start measures the disk at each interval until Stop. It logs changes, and calls measured after each
// measurement.
func (s *Space) Start(interval time.Duration, measured func(context.Context)) {
	s.life.Go(func(ctx context.Context) { s.watch(ctx, interval, measured) })
}

// Stop ends the measurements.
func (s *Space) Stop() { s.life.Stop() }

func (s *Space) watch(ctx context.Context, interval time.Duration, measured func(context.Context)) {
	if s.low.Load() {
		s.logState()
	}
	for {
		measured(ctx)
		pause := interval
		if s.low.Load() && !s.Full() {
			pause = lowInterval
		}
		if !clock.Sleep(ctx, pause) {
			return
		}
		if s.measure() {
			s.logState()
		}
	}
}

func (s *Space) logState() {
	free, reserve := s.Free()
	log := s.log.With("dir", s.dir, "free", free, "reserve", reserve)
	switch {
	case s.Full():
		log.ErrorContext(logging.Alarm(topic), "the disk is full: make room")
	case s.low.Load():
		log.WarnContext(logging.Alarm(topic), "the disk is almost full: make room")
	default:
		log.InfoContext(logging.State(topic), "the disk has room again")
	}
}
