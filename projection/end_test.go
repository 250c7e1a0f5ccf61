package projection

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

// The bounds of a range may lie anywhere, since a page begins at a cursor.
func TestThePartsOfARangeHaveEachEndedRunOnceAndInOrder(t *testing.T) {
	const since = 10_000 * hourMS
	places := []Cursor{{Time: since, ID: "run_1"}}
	for _, duration := range longRuns() {
		for off := eventlog.Time(-1); off <= 1; off++ {
			places = append(places, Cursor{Time: since - duration + off, ID: "run_1"})
		}
	}
	slices.SortFunc(places, Cursor.Compare)

	read := func(r Range) (found []Cursor) {
		for _, at := range places {
			job := &Job{ID: at.ID, Kind: KindCall, Status: Failed, Created: at.Time, Live: &LiveJob{Modified: since}}
			key := timeKey(listPrefix(RunsByStart, r.Scope, Failed), at.Time, at.ID)
			indexed := slices.ContainsFunc(indexOf(job), func(row indexRow) bool { return row.key == key })
			if indexed && at.Compare(r.From) >= 0 && (r.To == Cursor{} || at.Compare(r.To) < 0) {
				found = append(found, at)
			}
		}
		return found
	}

	bounds := append([]Cursor{{}}, places...)
	for _, from := range bounds {
		for _, to := range bounds {
			whole := Range{From: from, To: to, Ascending: true}
			var got []Cursor
			for _, part := range whole.EndedSince(since) {
				got = append(got, read(part)...)
			}

			if want := read(whole); !slices.Equal(got, want) {
				t.Errorf("from %v to %v: got %v, want %v", from, to, got, want)
			}
		}
	}
}
