package projection

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

// A scan by key finds the same items as one over all items, wherever its steps and pages end.
func TestScanItemsWithKey(t *testing.T) {
	s, want := NewState(), []string{}
	for n := range 30 {
		job := &Job{ID: fmt.Sprintf("sci_%02d", n), Created: eventlog.Time(1 + n/4), Key: []string{"a/1", "", "b", "a/2", "a/3", "b", "b"}[n%7]}
		if s.newest.insert(job); strings.HasPrefix(job.Key, "a/") && job.Key != "a/2" {
			want = slices.Insert(want, 0, job.ID)
		}
	}
	for steps := 1; steps <= 31; steps++ {
		for limit := 1; limit <= 4; limit++ {
			var got []string
			for after, done := (Cursor{}), false; !done; {
				var found []Job
				found, after, done = s.ScanItemsWithKey("a/", after, steps, limit, func(job *Job) bool { return job.Key != "a/2" })
				for _, job := range found {
					got = append(got, job.ID)
				}
			}
			if !slices.Equal(got, want) {
				t.Fatalf("with %d steps and a limit of %d the scan finds %v, want %v", steps, limit, got, want)
			}
		}
	}
}
