package disk

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/clock"
)

// A Probe measures how long an fsync takes on a node's disk.
//
// The time of a commit would not do. It includes the network and the disks of other nodes, and an idle node has no commits.

const (
	// samplesMax is how many fsyncs the median covers. So five must be slow, which takes ten seconds or more.
	samplesMax = 9
	// figuresMax is how many figures Speed.Peak covers.
	figuresMax = int(clock.DiskMemory / clock.DiskProbe)
	// stalledProbes is clock.DiskStalled in intervals.
	stalledProbes = int(clock.DiskStalled / clock.DiskProbe)
	// probeTopic is the topic of logging.Alarm and logging.State.
	probeTopic = "disk speed"
)

// Speed describes a disk. It is zero until five fsyncs were measured.
type Speed struct {
	// Fsync is the median time of the last fsyncs.
	Fsync time.Duration
	// Peak is the highest Fsync within clock.DiskMemory.
	Peak time.Duration
	// Slow is set from an Fsync of clock.DiskSlow, until Fsync is below half of that.
	Slow bool
}

// Probe measures one disk. The zero value is ready for Run, and any goroutine may call Speed.
type Probe struct {
	speed atomic.Pointer[Speed]

	// Only Run uses these. The newest entry is the last.
	samples []time.Duration
	figures []time.Duration
}

// Speed returns the last result.
func (p *Probe) Speed() Speed {
	if speed := p.speed.Load(); speed != nil {
		return *speed
	}
	return Speed{}
}

// Run calls fsync at each interval until ctx ends, and logs when the disk becomes slow or recovers.
func (p *Probe) Run(ctx context.Context, fsync func() error, interval time.Duration, log *slog.Logger) {
	for clock.Sleep(ctx, interval) {
		took, err := measure(ctx, fsync, interval, func(waited time.Duration) { p.publish(waited, log) })
		if err != nil {
			log.Debug("the speed of the disk was not measured", "error", err) // other checks report a full or broken disk
			continue
		}

		p.samples = appendLast(p.samples, took, samplesMax)
		if len(p.samples) > samplesMax/2 {
			sorted := slices.Sorted(slices.Values(p.samples))
			p.publish(sorted[len(sorted)-1-samplesMax/2], log)
		}
	}
}

// measure times one fsync, and calls stalled at each interval after clock.DiskStalled. It counts intervals instead of
// reading the clock, so a pause of the process counts as one.
func measure(ctx context.Context, fsync func() error, interval time.Duration, stalled func(waited time.Duration)) (time.Duration, error) {
	var took time.Duration
	done := make(chan error, 1)
	go func() {
		begun := time.Now()
		err := fsync()
		took = time.Since(begun)
		done <- err
	}()

	for intervals := 1; ; intervals++ {
		select {
		case <-ctx.Done():
			return 0, ctx.Err()
		case err := <-done:
			return took, err
		case <-time.After(interval):
		}

		if intervals >= stalledProbes {
			stalled(time.Duration(intervals) * interval)
		}
	}
}

func (p *Probe) publish(figure time.Duration, log *slog.Logger) {
	figure = max(figure.Round(time.Microsecond), time.Microsecond) // zero means unknown
	p.figures = appendLast(p.figures, figure, figuresMax)

	wasSlow := p.Speed().Slow
	slow := figure >= clock.DiskSlow || wasSlow && figure >= clock.DiskSlow/2
	p.speed.Store(&Speed{Fsync: figure, Peak: slices.Max(p.figures), Slow: slow})

	switch {
	case slow && !wasSlow:
		log.WarnContext(logging.Alarm(probeTopic), "the disk is slow: stop other heavy writers, or move the data directory to a faster disk", "fsync", figure)
	case wasSlow && !slow:
		log.InfoContext(logging.State(probeTopic), "the disk is fast again", "fsync", figure)
	}
}

// appendLast appends a value, and keeps only the last ones.
func appendLast(values []time.Duration, value time.Duration, keep int) []time.Duration {
	values = append(values, value)
	return values[max(len(values)-keep, 0):]
}

// ProbeFile is a file without a name, so that a node leaves nothing behind.
type ProbeFile struct{ file *os.File }

// OpenProbeFile creates a ProbeFile on the disk of dir.
func OpenProbeFile(dir string) (*ProbeFile, error) {
	file, err := os.CreateTemp(dir, "fsync-probe-")
	if err != nil {
		return nil, err
	}

	if err := os.Remove(file.Name()); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return &ProbeFile{file}, nil
}

// Fsync changes the file, and waits until the disk has the change.
func (f *ProbeFile) Fsync() error {
	if _, err := f.file.WriteAt([]byte{0}, 0); err != nil {
		return err
	}
	return f.file.Sync()
}

// Close frees the file.
func (f *ProbeFile) Close() error { return f.file.Close() }
