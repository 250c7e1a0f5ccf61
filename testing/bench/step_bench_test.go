package bench

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/nats-io/nats.go"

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
