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
