package libraries_test

import (
	"fmt"
	"testing"
)

func TestSentryGetsEachFailureOfAKeptWorkerInItsOwnScope(t *testing.T) {
	begin(t)
	f := startWorkers(t, interpreter(t), nil).function("scope", `import logging, sentry_sdk
events = []

class Keep(sentry_sdk.transport.Transport):
    def capture_envelope(self, envelope):
        events.append(envelope.get_event())

sentry_sdk.init(transport=Keep())

def work(n, fail):
    if not fail:
        return [[event["exception"]["values"][-1]["value"], *event["tags"].values()] for event in events]

    sentry_sdk.set_tag("run%d" % n, "own")
    try:
        raise ValueError(n)
    except ValueError:
        if n == 2:
            logging.exception("Sentry's filter of duplicates must not drop the final event")
        raise
`)
	f.spec.KeepWorker = true

	f.run(t, input{n: 1, fail: true})
	f.run(t, input{n: 2, fail: true})

	const want = "[[1 own scope run_scope_1 false] [2 own] [2 own scope run_scope_2 false]]"
	if got := fmt.Sprint(f.run(t, input{n: 3}).Value); got != want {
		t.Errorf("the worker has sent these exceptions and tags: %s, want %s", got, want)
	}
}

func TestAKeptWorkerAwaitsItsFinalEventsOnlyBriefly(t *testing.T) {
	begin(t)
	f := startWorkers(t, interpreter(t), nil).function("slow", `import sentry_sdk, valstorm._sentry_support
waits = []
valstorm._sentry_support.monotonic = lambda: sum(waits)

class Slow(sentry_sdk.transport.Transport):
    def capture_envelope(self, envelope): pass
    def flush(self, timeout, callback=None): waits.append(min(timeout, 0.75))

sentry_sdk.init(transport=Slow(), default_integrations=False)

def work(n, fail):
    return 1 / 0 if fail else waits
`)
	f.spec.KeepWorker = true

	for n := range 3 {
		f.run(t, input{n: n, fail: true})
	}

	if got := fmt.Sprint(f.run(t, input{n: 3}).Value); got != "[0.75 0.25]" {
		t.Errorf("the worker has waited for %s seconds, want one in all", got)
	}
}
