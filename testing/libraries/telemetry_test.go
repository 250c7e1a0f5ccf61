package libraries_test

import (
	"fmt"
	"testing"
)

// Both libraries send from a background thread, and flush when Python exits.
func TestAllTelemetryArrives(t *testing.T) {
	begin(t)
	for _, c := range []struct{ library, ofFailure, ofSuccess string }{
		{"sentry_sdk", "ValueError", "message"},
		{"opentelemetry", "span", "span"},
	} {
		t.Run(c.library, func(t *testing.T) {
			t.Parallel()
			mocks := startVendors(t)
			w := startWorkers(t, interpreter(t), mocks.variables())
			f := w.function(c.library, job(t, c.library))

			var want []string
			run := func(fail bool, kind string) result {
				n := len(want) + 1
				want = append(want, fmt.Sprintf("%s: order %d", kind, n))
				return f.run(t, input{n: n, fail: fail})
			}

			for range 3 {
				run(true, c.ofFailure)
			}

			first := run(false, c.ofSuccess)
			expectSameWorker(t, first, run(false, c.ofSuccess))
			mocks.expect(t, want...) // an idle worker sends too

			expectSameWorker(t, first, run(false, c.ofSuccess))
			must(t, w.runtime.Close())
			mocks.expect(t, want...)
		})
	}
}
