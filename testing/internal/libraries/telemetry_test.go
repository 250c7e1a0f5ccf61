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

func TestASentryEventHasNothingOfEarlierRuns(t *testing.T) {
	begin(t)
	const code = `import sentry_sdk
events = []
sentry_sdk.init(before_send=lambda event, hint: events.append(event))
sentry_sdk.set_tag("app", "shop")

def work(n, fail):
    if n == 1:
        sentry_sdk.set_user({"id": "ann"})
    sentry_sdk.add_breadcrumb(message="work")
    sentry_sdk.capture_message("done")
    return [events[-1].get("user"), events[-1]["tags"], len(events[-1]["breadcrumbs"]["values"])]
`
	f := startWorkers(t, interpreter(t), startVendors(t).variables()).function("scope", code)

	first := f.run(t, input{n: 1})
	second := f.run(t, input{n: 2})

	expectSameWorker(t, first, second)
	if got := fmt.Sprint(first.Value, second.Value); got != "[map[id:ann] map[app:shop] 1] [<nil> map[app:shop] 1]" {
		t.Errorf("user, tags and breadcrumbs of two runs: %s", got)
	}
}
