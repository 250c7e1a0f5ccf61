// Package work says whether a piece of work is done.
//
// A piece of work is one due time of a schedule, one item, one call, or one manual start. Its reruns, backfills and
// successors belong to it. The projection keeps a Row for it, and every other part asks that row.
package work

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// runsMax bounds a row, since a script may rerun one run for years.
const runsMax = 100

// Row is a piece of work. Its methods never change it. Those that look for a run return a zero Run if they find none.
type Row struct {
	ID         string
	Runs       []Run       // the oldest first
	Settlement *Settlement // nil unless a person has settled it
}

// Settlement is a person's statement that a due time needs no further run.
type Settlement struct {
	Run    string        `cbor:"1,keyasint,omitempty"` // that has done the work; "" waives it
	Reason string        `cbor:"2,keyasint,omitempty"`
	By     string        `cbor:"3,keyasint"`
	Time   eventlog.Time `cbor:"4,keyasint"`
	Seq    uint64        `cbor:"5,keyasint"`
}

// State is that of a piece of work, as the API writes it.
type State string

// The states.
const (
	StateOpen       State = "open"
	StateDone       State = "done"
	StateWaived     State = "waived"
	StateFailed     State = "failed"
	StateNeverBegun State = "never_begun"
	// StatePossiblyBegun replaces the last two if there is a doubt. Only the whole records of the runs tell that.
	StatePossiblyBegun State = "possibly_begun"
)

// State is StateDone from the first success on, whatever becomes of later runs.
func (w Row) State() State {
	switch {
	case w.Success().ID != "", w.Settlement != nil && w.Settlement.Run != "":
		return StateDone
	case w.Open().ID != "":
		return StateOpen
	case w.Settlement != nil:
		return StateWaived
	case slices.ContainsFunc(w.Runs, func(r Run) bool { return r.Began != 0 }):
		return StateFailed
	}
	return StateNeverBegun
}

// NeedsRun says that the work is neither done, open nor waived.
func (w Row) NeedsRun() bool {
	state := w.State()
	return state == StateFailed || state == StateNeverBegun
}

// Run finds a run by its id.
func (w Row) Run(id string) Run { return w.first(func(r Run) bool { return r.ID == id }) }

// Success is the first run that has done the work.
func (w Row) Success() Run { return w.first(Run.Succeeded) }

// LastSuccess is the newest run that has done the work.
func (w Row) LastSuccess() Run { return w.last(Run.Succeeded) }

// Open is the newest unfinished run. While the members of a group do the work, it is the run that has handed it on to them.
func (w Row) Open() Run {
	open := w.last(func(r Run) bool { return r.Status == Unfinished })
	if newest := w.last(func(Run) bool { return true }); open.ID == "" && newest.HandsOn {
		return newest
	}
	return open
}

// Deciding is the run that explains the state: the first success, or else an unfinished run, or else the last unsuccessful one.
func (w Row) Deciding() Run {
	if success := w.Success(); success.ID != "" {
		return success
	}
	return cmp.Or(w.Open(), w.last(func(r Run) bool { return r.Status != Completed }))
}

// Evidence is the id of the first success, or else of an assigned run, or else of the Deciding one.
func (w Row) Evidence() string {
	return cmp.Or(w.Success().ID, cmp.Or(w.Settlement, &Settlement{}).Run, w.Deciding().ID)
}

// Beside leaves out the runs that do not stand for a run. Users also rerun one run with several sets of data, and then each
// of those reruns is needed. A run's own reruns count with any data, and so do all corrections of a due time's data.
func (w Row) Beside(run string) Row {
	of := w.Run(run)
	if of.RetryOf == "" || slices.ContainsFunc(w.Runs, func(r Run) bool { return r.RetryOf == run }) {
		return w
	}
	if trigger, _ := DueTime(w.ID); trigger != "" && of.Data == w.Runs[0].Data {
		return w
	}
	return w.Without(func(r Run) bool { return r.RetryOf != "" && r.Data != of.Data })
}

// Successor is the newest run that counts in place of one that has ended. A rerun of the latter would do the work twice.
func (w Row) Successor(run string) Run {
	of := w.Run(run)
	return w.Beside(run).last(func(r Run) bool { return r.replaces(of) })
}

// SuccessFor is the Successor that has done the work.
func (w Row) SuccessFor(run string) Run {
	of := w.Run(run)
	return w.Beside(run).last(func(r Run) bool { return r.Succeeded() && r.replaces(of) })
}

// LatestRerun is the newest rerun that was made after a run and stands for it: one of that run, or of an earlier or later
// rerun of the same original.
func (w Row) LatestRerun(run string) Run {
	original := w.originalOf(w.Run(run))

	for _, r := range slices.Backward(w.Beside(run).Runs) {
		if r.ID == run {
			break
		}
		if r.RetryOf == "" {
			continue
		}

		if other := w.originalOf(r); other == original || other == "" || original == "" {
			return r
		}
	}
	return Run{}
}

// originalOf follows RetryOf to its end. It returns "" if the row has lost a run on the way.
func (w Row) originalOf(run Run) string {
	for run.RetryOf != "" {
		run = w.Run(run.RetryOf)
	}
	return run.ID
}

// Settles says that a person has settled the work since a run has ended.
func (w Row) Settles(run string) bool {
	return w.Settlement != nil && w.Settlement.Seq >= w.Run(run).Seq
}

// Resolves says that a failed run needs no attention: its work is done or settled, or a later failure stands in its place.
func (w Row) Resolves(run string) bool {
	of := w.Run(run)
	stands := func(r Run) bool { return (r.Succeeded() || r.HandsOn || r.Status == Failed) && r.replaces(of) }
	return w.Settles(run) || slices.ContainsFunc(w.Beside(run).Runs, stands)
}

// With adds a run, or replaces the one with its id.
func (w Row) With(run Run) Row {
	w.Runs = slices.Clone(w.Runs)
	if n := slices.IndexFunc(w.Runs, func(r Run) bool { return r.ID == run.ID }); n >= 0 {
		w.Runs[n] = run
		return w
	}

	place := len(w.Runs)
	for place > 0 && w.Runs[place-1].Created > run.Created {
		place--
	}

	w.Runs = slices.Insert(w.Runs, place, run)
	return w
}

// Without leaves out some runs.
func (w Row) Without(match func(Run) bool) Row {
	if slices.ContainsFunc(w.Runs, match) {
		w.Runs = slices.DeleteFunc(slices.Clone(w.Runs), match)
	}
	return w
}

// Merge adds a row that stands for the same work.
func (w Row) Merge(other Row) Row {
	for _, run := range other.Runs {
		w = w.With(run)
	}

	w.Settlement = cmp.Or(w.Settlement, other.Settlement)
	return w
}

// Trimmed keeps the newest runsMax runs, and the older ones that decide something.
func (w Row) Trimmed() Row {
	if len(w.Runs) <= runsMax {
		return w
	}

	decisive := []string{w.Runs[0].ID, w.Success().ID, w.LastSuccess().ID}
	older := Row{Runs: w.Runs[:len(w.Runs)-runsMax]}
	kept := older.Without(func(r Run) bool { return r.Status != Unfinished && !slices.Contains(decisive, r.ID) })

	w.Runs = slices.Concat(kept.Runs, w.Runs[len(older.Runs):])
	return w
}

func (w Row) first(match func(Run) bool) Run {
	if n := slices.IndexFunc(w.Runs, match); n >= 0 {
		return w.Runs[n]
	}
	return Run{}
}

func (w Row) last(match func(Run) bool) Run {
	for _, r := range slices.Backward(w.Runs) {
		if match(r) {
			return r
		}
	}
	return Run{}
}
