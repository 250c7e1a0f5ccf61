package query

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// slowRows has an empty job for each key.
type slowRows struct{ projection.Reader }

func (slowRows) Get([]byte) ([]byte, error) {
	const emptyMap = 0xa0 // in CBOR

	time.Sleep(time.Millisecond)
	return []byte{0, emptyMap}, nil
}

// Many programs read only the first page of a list with where. Only a person who types gains from a short one.
func TestOnlyASearchForATextHasAShortFirstPage(t *testing.T) {
	const jobs = 500

	all := func(yield func(projection.Cursor, *projection.Entry) bool) {
		for n := 0; n < jobs && yield(projection.Cursor{}, &projection.Entry{}); n++ {
			time.Sleep(time.Millisecond / 2)
		}
	}

	for name, tt := range map[string]struct {
		search  search
		isShort bool
	}{
		"where":        {search: search{where: api.Where{"order": "5"}}},
		"partial list": {search: search{named: func(*projection.Entry) bool { return false }}, isShort: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := tt.search
			s.isFirst = true
			for range s.hits(t.Context(), &snapshot{Snapshot: projection.NewSnapshot(slowRows{})}, all) {
				t.Errorf("%s: an empty job matches", name)
			}

			if s.stopped != tt.isShort {
				t.Errorf("%s: the first page covers %d of %d jobs", name, s.searched, jobs)
			}
		})
	}
}
