package libraries_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
)

// span is what the SDK's to_json writes.
type span struct {
	Name    string
	Parent  string `json:"parent_id"`
	Context struct {
		ID string `json:"span_id"`
	}
	Attributes struct {
		Outcome string `json:"belfry.outcome"`
		Error   string `json:"error.type"`
	}
}

// collector receives the spans of testdata/tracing/telemetry.py.
type collector struct {
	url   string
	mu    sync.Mutex
	spans []span
}

func startCollector(t *testing.T) *collector {
	c := new(collector)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var batch []span
		body, _ := io.ReadAll(r.Body)
		if json.Unmarshal(body, &batch) != nil || strings.Contains(string(body), "confidential") {
			t.Errorf("want spans without data and error messages, got %s", body)
		}

		c.mu.Lock()
		defer c.mu.Unlock()
		c.spans = append(c.spans, batch...)
	}))
	t.Cleanup(server.Close)

	c.url = server.URL
	return c
}

// path names a span and its ancestors. A parent that has not arrived appears as its id.
func (c *collector) path(id string) string {
	n := slices.IndexFunc(c.spans, func(s span) bool { return s.Context.ID == id })
	if n < 0 {
		return id
	}

	s := c.spans[n]
	return strings.TrimSpace(fmt.Sprintf("%s/%s %s %s", c.path(s.Parent), s.Name, s.Attributes.Outcome, s.Attributes.Error))
}

func (c *collector) expect(t *testing.T, want ...string) {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()

	var got []string
	for _, s := range c.spans {
		got = append(got, c.path(s.Context.ID))
	}

	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("got the spans\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestEachAttemptOfATaskIsASpanOfItsRequest(t *testing.T) {
	begin(t)
	spans := startCollector(t)
	app := newCeleryApp(t, interpreter(t), "testdata/tracing")
	app.env = append(app.env, "COLLECTOR="+spans.url)
	app.start()
	app.apply()

	app.python(`
from valstorm.client import Client
client = Client()

with shop.tracer.start_as_current_span("one"):
    handles = [shop.order.enqueue(), shop.hang.enqueue(), shop.fetch.enqueue("a")]
with shop.tracer.start_as_current_span("two"):
    handles += [shop.fetch.enqueue("b"), shop.stall.enqueue()]

for handle in handles:
    client.wait(handle.id, timeout=120)
for key in ("scheduled", "enqueued", "a", "b"):
    client.item.get(key=key, wait="2m")

client.wait(shop.mail.enqueue().id, timeout=120)
`)
	app.stop()

	spans.expect(t,
		"/one",
		"/one/run order waiting",
		"/one/run order waiting/checkout 1",
		"/one/run order waiting/checkout 1/run flaky failed ValueError",
		"/one/run order waiting/checkout 1/run flaky completed",
		"/one/run order completed",
		"/one/run order completed/checkout 2",
		"/one/run order completed/checkout 2/run mail completed",
		"/one/run order completed/checkout 2/run mail completed",
		"/one/run hang failed TimedOut",
		"/one/run fetch completed",
		"/one/run fetch completed/a",
		"/one/run fetch completed/a/run mail completed",
		"/two",
		"/two/run fetch failed KeyError",
		"/two/run fetch failed KeyError/b",
		"/two/run fetch failed KeyError/b/run mail completed",
		"/two/run stall failed TimedOut",
		"/run mail completed",
	)
}

func TestSpansChangeNeitherTheWorkerNorTheValuesOfAStoredFunction(t *testing.T) {
	begin(t)
	code := read(t, "testdata/tracing/telemetry.py") + `
import random, valstorm, warnings
random.seed(7)
warnings.simplefilter("default")
seen = []

async def work(n, fail):
    seen.append(n)  # after that, a change of the context or of the warning filters would cost the worker
    if fail:
        raise ValueError("confidential")
    if n == 3:
        valstorm.sleep("1d")
    assert random.random() == random.Random(7).random()
`
	spans := startCollector(t)
	w := startWorkers(t, interpreter(t), map[string]string{"COLLECTOR": spans.url})
	f := w.function("stored", code)

	traced := f
	traced.spec.Trace = wire.Trace{Parent: "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"}
	unsampled := f
	unsampled.spec.Trace = wire.Trace{Parent: "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00"}

	first := traced.run(t, input{n: 1})
	expectSameWorker(t, first, unsampled.run(t, input{n: 1}))
	expectSameWorker(t, first, f.run(t, input{n: 2}))
	expectSameWorker(t, first, traced.run(t, input{n: 2}))
	traced.try(t, input{n: 3})
	traced.run(t, input{n: 4, fail: true})
	must(t, w.runtime.Close())

	spans.expect(t,
		"0x00f067aa0ba902b7/run stored completed",
		"0x00f067aa0ba902b7/run stored completed", // the runs without a sampled context have no span
		"0x00f067aa0ba902b7/run stored waiting",
		"0x00f067aa0ba902b7/run stored failed ValueError",
	)
}

func TestAContextThatAFunctionAttachesOnceServesEachRun(t *testing.T) {
	begin(t)
	const code = `from opentelemetry import baggage, context, trace
tokens = []

def work(n, fail):
    if not tokens:
        tokens.append(context.attach(baggage.set_baggage("shop", "berlin")))
    assert baggage.get_baggage("shop") == "berlin"
`
	f := startWorkers(t, interpreter(t), nil).function("baggage", code)
	f.spec.Trace = wire.Trace{Parent: "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"}

	f.run(t, input{n: 1})
	f.run(t, input{n: 2})
}

func TestBelfryDoesNotImportOpenTelemetry(t *testing.T) {
	begin(t)
	const code = "import sys, valstorm.client\ndef work(n, fail):\n    assert valstorm.run.trace and 'opentelemetry' not in sys.modules\n"
	f := startWorkers(t, interpreter(t), nil).function("plain", code)
	f.spec.Trace = wire.Trace{Parent: "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"}

	f.run(t, input{n: 1})
}

func TestPlayReplaysCallsWithinSpans(t *testing.T) {
	begin(t)
	app := newCeleryApp(t, interpreter(t), "testdata/tracing")
	app.env = append(app.env, "COLLECTOR="+startCollector(t).url)

	app.python(`
import valstorm
from valstorm.testing import play

def execute(current_user):
    with shop.tracer.start_as_current_span("another one in each replay"):
        valstorm.schedule("mail", after=0)
        valstorm.call("mail")
    return valstorm.run.trace["traceparent"], valstorm.run.started_by

with shop.tracer.start_as_current_span("test") as span:
    parent, user = play(execute, results={"mail": 1}, started_by="ann").result
assert "%016x" % span.context.span_id in parent and user == "ann", (parent, user)
`)
}
