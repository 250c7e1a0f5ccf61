package losses

import (
	"context"
	"encoding/json/v2"
	"log/slog"
	"maps"
	"time"

	"github.com/belfryhq/belfry/node/clock"
)

// saveEvery is the least time between two saves, so that a flood of refusals takes no disk time from the event log.
const saveEvery = 5 * time.Second

// savedTally is a tally in the file.
type savedTally struct {
	Tally
	Missing missingMessages `json:"missing,omitempty"`
}

func (l *Ledger) toSave() (all []savedTally) {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, t := range l.recentTallies() {
		all = append(all, savedTally{Tally: t, Missing: maps.Clone(l.missing[t.Key])})
	}
	return all
}

// Load adds what an earlier start has saved.
func (l *Ledger) Load(saved []byte) error {
	var tallies []savedTally
	if err := json.Unmarshal(saved, &tallies); err != nil {
		return err
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	for _, t := range tallies {
		sinceStart := l.tallies[t.Key]
		t.Open = t.Open.Plus(sinceStart.Open)
		t.Total = sinceStart.Total
		l.tallies[t.Key] = t.Tally

		for hash, count := range t.Missing {
			l.noteMissing(t.Key, hash, count)
		}
	}
	return nil
}

// SaveChanges calls write after changes. When ctx ends, it saves the last ones and returns.
func (l *Ledger) SaveChanges(ctx context.Context, write func([]byte) error, logger *slog.Logger) {
	failing := false
	save := func() {
		content, _ := json.Marshal(l.toSave()) // strings, numbers and times only
		err := write(content)
		if err != nil && !failing {
			logger.Warn("cannot save the counts of refused and dropped messages: check the disk", "error", err)
		}

		failing = err != nil
		if failing {
			l.noteChange()
		}
	}

	for ctx.Err() == nil {
		select {
		case <-l.changed:
			save()
			clock.Sleep(ctx, saveEvery)
		case <-ctx.Done():
		}
	}

	if len(l.changed) > 0 {
		save()
	}
}
