package sim

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"
	"testing/cryptotest"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

// requests sends batches of random requests to a world without faults. It returns the callers with the errors that they
// found, and the report of the judge.
func requests(t *testing.T, seed uint64, nodes, batches int, planted plantedFaults) (c *callers, report string) {
	t.Helper()
	cryptotest.SetGlobalRandom(t, seed)
	var output bytes.Buffer
	logs, today := os.Getenv("REQUESTS_LOGS"), time.Now()
	synctest.Test(t, func(t *testing.T) {
		if logs != "" {
			time.Sleep(time.Until(today.Add(-keptLogAge(batches))))
		}
		w := newWorld(seed)
		w.plan.nodes, w.plan.hosts, w.plan.slots, w.plan.scale, w.plan.keepers, w.plan.long = nodes, 1, 4, time.Second, false, false
		w.plan.length = 1000 * time.Hour
		if os.Getenv("SIM_LOG") != "" {
			w.output = &output
		}
		w.planted = planted
		w.populate()
		w.start()
		time.Sleep(5 * time.Second)
		c = newCallers(w)
		c.createRecords()
		c.ask(batches)
		if logs != "" {
			keepLog(t, w, filepath.Join(logs, fmt.Sprintf("%d.json", seed)))
		}
		if len(c.errors) == 0 {
			report = c.verdict()
		}
		w.stop()
		c.errors = append(c.errors, w.failures...)
	})
	if output.Len() > 0 {
		t.Log(output.String())
	}
	return c, report
}

// keptLogAge is how long before the real time a world begins if its log is kept. Most worlds end by then. Their runs are
// still young enough for the overviews of a real node, which look back for some hours or days.
func keptLogAge(batches int) time.Duration {
	return 2*time.Hour + time.Duration(batches)*15*time.Second
}

// keepLog writes the log of a world for testing/compare. Call it before the verdict, which deletes all triggers.
func keepLog(t *testing.T, w *World, file string) {
	t.Helper()
	text, err := json.Marshal(w.messages())
	if err == nil {
		err = os.WriteFile(file, text, 0o600)
	}
	if err != nil {
		t.Error(err)
	}
}

// lastRequests is how many requests before an error the test prints.
const lastRequests = 12

// TestRequests proves that nodes answer all requests correctly. Three users send random requests of all verbs, valid
// and invalid, to one node or to three, and repeat some of them. These rules must hold:
//
//   - A successful change is stored, and a refused one stores nothing.
//   - A repetition gets the same answer and changes nothing. That of run.cancel_many goes on, but spares newer runs.
//   - A request id belongs to one request of a user.
//   - run.stats sums up the runs that run.list shows.
//   - No request ends a process, and the judge finds no error in the log.
//
// REQUESTS_SEED is the first seed. The test runs for at least REQUESTS_MINUTES. Each world gets REQUESTS_BATCHES.
// If REQUESTS_LOGS names a directory, the test writes the log of each seed there.
func TestRequests(t *testing.T) {
	first, minutes := setting.Number(t, "REQUESTS_SEED", uint64(1)), setting.Number(t, "REQUESTS_MINUTES", 0)
	until := time.Now().Add(time.Duration(minutes) * time.Minute)
	batches := setting.Number(t, "REQUESTS_BATCHES", 250)
	codes, sent, compared := map[api.Code]int{}, 0, 0
	worlds := uint64(12)
	if Race || testing.Short() {
		worlds = 2
	}
	for seed := first; seed < first+worlds || time.Now().Before(until); seed++ {
		nodes := 1 + 2*int(seed%2)
		reproduce := fmt.Sprintf("GOMAXPROCS=1 REQUESTS_SEED=%d go test -run TestRequests ./testing/sim", seed)
		fmt.Printf("requests to %d nodes: %s\n", nodes, reproduce) // printed first, in case the process ends
		c, report := requests(t, seed, nodes, batches, plantedFaults{})
		for _, message := range c.errors {
			t.Errorf("%s\nreproduce: %s", message, reproduce)
		}
		if report != "" {
			t.Error(report)
		}
		if t.Failed() {
			for _, a := range c.sent[max(0, len(c.sent)-lastRequests):] {
				t.Log(a)
			}
			return
		}
		sent += len(c.sent)
		compared += c.compared
		for code, n := range c.codes {
			codes[code] += n
		}
	}
	t.Logf("%d requests, refused: %v; %d answers of run.stats compared", sent, codes, compared)
	if compared == 0 {
		t.Error("no answer of run.stats was compared with the runs")
	}
	if codes[api.Conflict] < 10 || codes[api.Invalid] < 10 || codes[api.Timeout] > sent/50 {
		t.Errorf("%d requests were refused with %v, want at least 10 conflict, 10 invalid, and at most 2 %% timeout", sent, codes)
	}
}

// logWithoutDigests removes the digest of the request from events. So a node cannot tell apart requests with the same
// id.
type logWithoutDigests struct{ eventlog.Log }

var causeDigest = regexp.MustCompile(`,"causedigest":"[^"]*"`)

// Get implements eventlog.Log.
func (l logWithoutDigests) Get(ctx context.Context, seq uint64) (eventlog.Message, error) {
	m, err := l.Log.Get(ctx, seq)
	m.Body = causeDigest.ReplaceAll(m.Body, nil)
	return m, err
}

// panickingLog panics when a node reads back an event of a request.
type panickingLog struct{ eventlog.Log }

// Get implements eventlog.Log.
func (l panickingLog) Get(ctx context.Context, seq uint64) (eventlog.Message, error) {
	m, err := l.Log.Get(ctx, seq)
	_, hasDeadline := ctx.Deadline()
	ofRequest := hasDeadline && !bytes.Contains(debug.Stack(), []byte("(*loader)")) // a start reads messages, too
	if ofRequest && bytes.Contains(m.Body, []byte(`"belfry.trigger.fired"`)) {
		panic("planted by the test")
	}
	return m, err
}

// TestRequestsControl proves that TestRequests finds errors: a node that takes another request for a repetition, and a
// request that panics.
func TestRequestsControl(t *testing.T) {
	setting.Long(t)
	for _, c := range []struct {
		name, want string
		log        func(string, eventlog.Log) eventlog.Log
	}{
		{"a node takes another request for a repetition", "belongs to another request", func(_ string, l eventlog.Log) eventlog.Log { return logWithoutDigests{l} }},
		{"a request panics", "a defect of belfry", func(_ string, l eventlog.Log) eventlog.Log { return panickingLog{l} }},
	} {
		t.Run(c.name, func(t *testing.T) {
			for seed := uint64(1); seed < 10; seed++ {
				found, _ := requests(t, seed, 1, 250, plantedFaults{log: c.log})
				if len(found.errors) > 0 {
					if !strings.Contains(strings.Join(found.errors, "\n"), c.want) {
						t.Errorf("seed %d: got the errors %s\nwant %q in one of them", seed, found.errors, c.want)
					}
					return
				}
			}
			t.Error("the callers found no error")
		})
	}
}
