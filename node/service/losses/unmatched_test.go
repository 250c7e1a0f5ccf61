package losses_test

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service/losses"
)

func TestADismissedSubjectOutlastsTimeAndARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		before := losses.NewLedger()
		before.AddUnmatched("hok_1", "msg_1", "shop.paid", 7)
		before.Dismiss(losses.Key{Record: "hok_1", Reason: losses.Unmatched}, true)
		time.Sleep(2 * api.FailuresDefault)

		after := losses.NewLedger()
		stopped, stop := context.WithCancel(t.Context())
		stop()
		before.SaveChanges(stopped, after.Load, slog.New(slog.DiscardHandler))

		after.AddUnmatched("hok_1", "msg_1", "shop.paid", 7)
		if got := after.Tallies(); len(got) != 1 || got[0].Open.Count != 0 {
			t.Errorf("got %+v", got)
		}
	})
}
