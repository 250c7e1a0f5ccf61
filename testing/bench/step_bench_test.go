package bench

import (
	"bytes"
	"encoding/json/v2"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// stepsCode has a number of steps that do nothing, and of waits that are over at once.
const stepsCode = `import valstorm

def execute(current_user, steps=0, waits=0, **kwargs):
    for n in range(steps):
        valstorm.step(f"step {n}", int)
    for n in range(waits):
        valstorm.sleep(0)
`

// BenchmarkSteps measures steps and waits on one node with Python: of many runs at once, and of one run at a time.
func BenchmarkSteps(b *testing.B) {
	const clients, each = 16, 10 // each: the steps or waits of a run
	runs := setting.Number(b, "BENCH_RUNS", 800)
	p := cluster.New(b)
	p.Start()
	var conns []*nats.Conn
	for range clients {
		conns = append(conns, p.Conn())
	}
	mustAsk(b, conns[0], "function.create", fmt.Sprintf(`{"name":"steps","code":%q}`, stepsCode), `"id"`)
	measure := func(conns []*nats.Conn, runs int, data string) float64 {
		return perSecond(b, conns, runs, func(nc *nats.Conn, _ int) error {
			answer, err := ask(nc, "function.run", fmt.Appendf(nil, `{"id":"steps","wait":"50s","data":%s}`, data))
			if err == nil && !bytes.Contains(answer, []byte(`"status":"Completed"`)) {
				return fmt.Errorf("the run has not completed: %.300s", answer)
			}
			return err
		})
	}
	steps, waits := fmt.Sprintf(`{"steps":%d}`, each), fmt.Sprintf(`{"waits":%d}`, each)
	measure(conns, 2*clients, steps) // starts the workers
	for b.Loop() {
		b.ReportMetric(measure(conns, runs, "{}"), "plain-runs/s")
		b.ReportMetric(each*measure(conns, runs, steps), "steps/s")
		b.ReportMetric(each*measure(conns, runs/2, waits), "waits/s")
		b.ReportMetric(1000/(each*measure(conns[:1], runs/clients, steps)), "ms/step")
		b.ReportMetric(1000/(each*measure(conns[:1], runs/clients, waits)), "ms/wait")
	}
}

// BenchmarkLateWait compares the time of a run's 800th wait with that of its 10th. Dates have whole milliseconds, so each
// figure is the mean of the ten waits around that one.
func BenchmarkLateWait(b *testing.B) {
	const early, late, around = 10, 800, 5
	const patience = 10 * time.Minute // if each wait costs more than the one before, the run takes minutes
	for b.Loop() {
		p := cluster.New(b)
		p.Start()
		nc := p.Conn()
		mustAsk(b, nc, "function.create", fmt.Sprintf(`{"name":"steps","code":%q}`, stepsCode), `"id"`)
		mustAsk(b, nc, "function.run", fmt.Sprintf(`{"id":"steps","key":"long","data":{"waits":%d}}`, late+around+1), `"id"`)
		// A count does not read the steps, so it hardly delays the run.
		for began := time.Now(); time.Since(began) < patience; time.Sleep(200 * time.Millisecond) { // real processes, real time
			if answer, err := ask(nc, "run.count", []byte(`{"status":"Completed"}`)); err == nil && string(answer) == counted(1) {
				break
			}
		}
		var run api.Run
		answer, err := ask(nc, "run.get", []byte(`{"key":"long"}`))
		if err = errors.Join(err, json.Unmarshal(answer, &run)); err != nil || len(run.Steps) <= late+around {
			b.Fatalf("the run has %d steps, want more than %d: %v", len(run.Steps), late+around, err)
		}
		took := func(n int) float64 {
			return run.Steps[n+around].Finished.Std().Sub(run.Steps[n-around].Finished.Std()).Seconds() * 1000 / (2 * around)
		}
		b.ReportMetric(took(early), "10th-wait-ms")
		b.ReportMetric(took(late), "800th-wait-ms")
		b.ReportMetric(took(late)/took(early), "times")
	}
	b.ReportMetric(0, "ns/op")
}
