package health

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/node/disk"
	"github.com/belfryhq/belfry/node/retry"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

const (
	day = 24 * time.Hour
	// The rate is that of the last day. Less than spanMin would take one import for the rule.
	spanMin, spanMax = 6 * time.Hour, day
	// sampleEvery is the distance of the samples that are kept.
	sampleEvery = 10 * time.Minute
	// A disk that is full within noteWithin is a note of the status, and within problemWithin a problem.
	noteWithin, problemWithin = 30 * day, 3 * day
	// forecastMax is how far a forecast reaches.
	forecastMax = 10 * 365 * day
	// restFactor times as long as a measurement took is the least pause after it. A large directory has 100,000 files.
	restFactor = 500
)

// Forecast measures the data directory, and says when history will have filled the disk. It is safe for concurrent use.
type Forecast struct {
	dir     string
	growing []string
	space   *disk.Space

	bytes atomic.Int64
	left  atomic.Int64 // a time.Duration; 0 without a forecast
}

// NewForecast returns the forecast of a data directory. growing are its folders that grow with history; without any it
// forecasts nothing.
func NewForecast(dir string, space *disk.Space, growing ...string) *Forecast {
	return &Forecast{dir: dir, growing: growing, space: space}
}

// Run measures at each interval, until ctx ends.
func (f *Forecast) Run(ctx context.Context, sched *scheduler.Scheduler, every time.Duration) {
	var past growth
	for {
		var h projection.History
		err := sched.Look(func(st *projection.State) { h = *st.History() })
		now := sample{at: time.Now(), logged: h.Bytes}
		f.bytes.Store(disk.Usage(f.dir))
		for _, dir := range f.growing {
			now.files += disk.Usage(dir)
		}
		if free, reserve := f.space.Free(); err == nil {
			past = past.add(now)
			f.left.Store(int64(past.fills(free-reserve, now, h)))
		}
		if !retry.Sleep(ctx, max(every, restFactor*time.Since(now.at))) {
			return
		}
	}
}

// Bytes is the size of the data directory, as last measured.
func (f *Forecast) Bytes() int64 { return f.bytes.Load() }

// Left is how long the disk lasts at today's rate. It is 0 without a forecast.
func (f *Forecast) Left() time.Duration { return time.Duration(f.left.Load()) }

// within is an error if the disk lasts no longer than that.
func (f *Forecast) within(most time.Duration) error {
	left := f.Left()
	if left == 0 || left > most {
		return nil
	}
	when := fmt.Sprintf("in about %d days", left.Round(day)/day)
	if left < 2*day {
		when = fmt.Sprintf("within %d hours", max(left/time.Hour+1, 2))
	}
	return errors.New("at today's rate the disk of " + f.dir + " is full " + when + `: shorten the retention with "belfry history set", or make room`)
}

// sample has the size of history at one moment: in files, and as keep_bytes counts it.
type sample struct {
	at            time.Time
	files, logged int64
}

// growth has the samples of the last day, the oldest first.
type growth []sample

func (g growth) add(now sample) growth {
	for len(g) > 1 && now.at.Sub(g[1].at) >= spanMax {
		g = g[1:]
	}
	if len(g) == 0 || now.at.Sub(g[len(g)-1].at) >= sampleEvery {
		return append(g, now)
	}
	return g
}

// fills returns when history will have taken some more bytes. It is 0 if the samples are too few, or a limit ends the growth first.
func (g growth) fills(room int64, now sample, h projection.History) time.Duration {
	span, grown := now.at.Sub(g[0].at), now.files-g[0].files
	if span < spanMin || grown <= 0 || room <= 0 {
		return 0
	}
	spans := float64(room) / float64(grown)
	if spans*float64(span) > float64(forecastMax) {
		return 0
	}
	left := time.Duration(spans * float64(span))
	// History reaches five quarters of a limit, and a cut by age may come a tenth later. An overdue cut promises nothing.
	if keep := time.Duration(h.Limits.Keep); keep != 0 && len(h.Marks) > 0 {
		if grows := h.Marks[0].Time.Std().Add(keep + keep/4 + keep/10).Sub(now.at); grows > 0 && grows < left {
			return 0
		}
	}
	if most := float64(h.Limits.KeepBytes); most != 0 && float64(h.Kept())+spans*float64(now.logged-g[0].logged) > most+most/4 {
		return 0
	}
	return left
}
