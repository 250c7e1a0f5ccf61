package query

import (
	"testing"

	"github.com/belfryhq/belfry/projection"
)

func TestFindStopsAtItsLimit(t *testing.T) {
	tested := selection{}.that(func(*projection.Entry) bool { return true })
	for name, c := range map[string]struct {
		of                selection
		dryRun            bool
		size, read, count int // the first job is left out
	}{
		"up to the limit the count is exact":   {tested, false, foundMax + 1, foundMax + 1, foundMax},
		"the kept counts tell the rest":        {selection{}, false, 2 * foundMax, foundMax + 2, 2*foundMax - 1},
		"without them it says that some stay":  {tested, false, 2 * foundMax, foundMax + 2, foundMax + 1},
		"without them a dry run counts itself": {tested, true, 2 * foundMax, 2 * foundMax, 2*foundMax - 1},
	} {
		v, read := &snapshot{counts: map[projection.Group]int{{Item: true}: c.size}}, 0
		found := v.find(c.of, func(yield func(projection.Cursor, *projection.Entry) bool) {
			for e, more := new(projection.Entry), true; more && read < c.size; {
				read++
				more = yield(projection.Cursor{}, e)
			}
		}, c.dryRun, func(*projection.Job) bool { return read > 1 })
		if read != c.read || found.Count != c.count || len(found.First) != foundMax {
			t.Errorf("%s: it reads %d, counts %d and lists %d, want %d, %d and %d", name, read, found.Count, len(found.First), c.read, c.count, foundMax)
		}
	}
}

func TestAScopeOfRunsReadsNoItems(t *testing.T) {
	v := &snapshot{counts: map[projection.Group]int{{Item: true}: 1}}
	if _, most := v.plan(selection{}.ofTrigger("sts_1")); most != 0 {
		t.Errorf("the plan reads %d items, want 0", most)
	}
}
