package losses

import (
	"context"
	"log/slog"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

func TestMadeUpIDsAreBoundedAndDisplaceNoRecord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLedger()
		l.AddUnchecked(Key{Record: strings.Repeat("x", uncheckedIDMax+1)})
		if n := len(l.Tallies()); n != 0 {
			t.Error("a long id is kept")
		}

		for n := range 10 * uncheckedTalliesMax {
			l.AddUnchecked(Key{Record: strconv.Itoa(n)})
		}
		l.Add(Key{Record: "hok_1"})
		if n := len(l.Tallies()); n != uncheckedTalliesMax+1 {
			t.Errorf("got %d tallies", n)
		}

		time.Sleep(api.FailuresDefault + time.Second)
		if n := len(l.Tallies()); n != 0 {
			t.Errorf("got %d tallies after a week", n)
		}
	})
}

func TestAFloodIsSavedSeldomAndCompletely(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var saves [][]byte
		write := func(content []byte) error {
			saves = append(saves, content)
			return nil
		}
		l := NewLedger()
		ctx, stop := context.WithCancel(t.Context())
		go l.SaveChanges(ctx, write, slog.New(slog.DiscardHandler))

		key := Key{Record: "hok_1", Reason: Signature}
		for range 1000 {
			l.Add(key)
			time.Sleep(time.Millisecond)
		}
		stop()
		synctest.Wait()

		next := NewLedger()
		next.Add(key)
		err := next.Load(saves[len(saves)-1])
		if got := next.Tallies()[0]; err != nil || len(saves) != 2 || got.Open.Count != 1001 || got.Total != 1 {
			t.Errorf("got %+v and %v after %d saves", got, err, len(saves))
		}
	})
}
