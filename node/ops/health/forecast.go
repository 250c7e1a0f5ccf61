package health

import (
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/exec/sys/atomicfile"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/disk"
	"github.com/belfryhq/belfry/projection"
)

const (
	// growthFile keeps the growth over a restart, in the data directory.
	growthFile = "belfry-growth.json"
	// A disk that is full within noteWithin is a note of the status, and within problemWithin a problem.
	noteWithin, problemWithin = 30 * day, 3 * day
	// restFactor times as long as a measurement took is the least pause after it. A large directory has 100,000 files.
	restFactor = 500
)

// Forecast measures the data directory, and says when history will have filled the disk. It is safe for concurrent use.
type Forecast struct {
	dir     string
	growing []string
	space   *disk.Space
	backups func() (bytes int64, count int)
	past    growth // only Run uses it

	bytes atomic.Int64
	left  atomic.Int64 // a time.Duration; 0 without a forecast
}

// NewForecast returns the forecast of a data directory. growing are its folders that grow with history; without any it
// forecasts nothing.
func NewForecast(dir string, space *disk.Space, growing ...string) *Forecast {
	return NewForecastWithBackups(dir, space, func() (int64, int) { return 0, 0 }, growing...)
}

// NewForecastWithBackups is NewForecast for a disk that may also have backups. backups returns their size and number.
func NewForecastWithBackups(dir string, space *disk.Space, backups func() (bytes int64, count int), growing ...string) *Forecast {
	return &Forecast{dir: dir, growing: growing, space: space, backups: backups, past: loadGrowth(dir)}
}

// Run measures at each interval, until ctx ends. Call it once.
func (f *Forecast) Run(ctx context.Context, sched *scheduler.Scheduler, every time.Duration) {
	for {
		now := sample{at: time.Now()}
		err := sched.Look(func(st *projection.State) { now.history = *st.History() })

		measuring := time.Now()
		f.bytes.Store(disk.Usage(f.dir))
		for _, dir := range f.growing {
			now.files += disk.Usage(dir)
		}
		rest := max(every, restFactor*time.Since(measuring))

		if err == nil && len(f.growing) > 0 {
			free, reserve := f.space.Free()
			f.update(now, free-reserve)
		}

		if !clock.Sleep(ctx, rest) {
			return
		}
	}
}

func (f *Forecast) update(now sample, room int64) {
	periodEnded := f.past.add(now)
	if periodEnded {
		_ = saveGrowth(f.dir, f.past) // the next period tries again, and other parts report a disk that fails
	}

	backupBytes, backups := f.backups()
	room = roomForHistory(room, now.files, backupBytes, backups)
	f.left.Store(int64(f.past.fills(room, now)))
}

// loadGrowth returns no periods if the file is missing or damaged. That only delays the forecast.
func loadGrowth(dir string) growth {
	text, err := os.ReadFile(filepath.Join(dir, growthFile))
	if err != nil {
		return growth{}
	}

	var saved growth
	if err := json.Unmarshal(text, &saved); err != nil {
		return growth{}
	}
	return saved
}

func saveGrowth(dir string, g growth) error {
	text, err := json.Marshal(g)
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, growthFile), ".new", text, 0o600)
}

// Bytes is the size of the data directory, as last measured.
func (f *Forecast) Bytes() int64 { return f.bytes.Load() }

// Left is how long the disk lasts at last week's growth. It is 0 without a forecast.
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
	return errors.New("at last week's growth the disk of " + f.dir + " is full " + when + `: shorten the retention with "belfry history set", or make room`)
}
