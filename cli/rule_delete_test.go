package cli

import (
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
)

func TestRuleDeleteContinuesWhileItemsAreLeft(t *testing.T) {
	b := startBelfry(t)
	for field, want := range map[string]int{"open": cmdkit.ExitDone, "": cmdkit.ExitFailed} {
		var requests atomic.Int32
		b.onRequest = func(string, []byte) string {
			if requests.Add(1) <= 3 {
				return `{"error":{"code":"timeout","message":"not yet","field":"` + field + `"}}`
			}
			return `{"deleted":true}`
		}

		if status, _, errs := run(t, "rule", "delete", "rul_01MAQ9CHWAPMNM82B5C1FCEVJ9"); status != want {
			t.Errorf("timeouts with the field %q: got status %d and %q, want %d", field, status, errs, want)
		}
	}
}
