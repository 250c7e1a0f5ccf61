package bench

import (
	"bytes"
	"encoding/json/v2"
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

const (
	familySize = 10_000
	// familyOpensWithin is the bound for a family of familySize.
	familyOpensWithin = time.Second
)

// fanOutCode calls itself. One of its calls fails.
const fanOutCode = `import valstorm

def execute(current_user, calls=0, n=None, **kwargs):
    if n == 7:
        raise ValueError("a bad row")
    if calls:
        valstorm.call_each("fan", [{"n": n} for n in range(calls)])
`

// BenchmarkFamily measures run.family for BENCH_MEMBERS members: of a Celery group, of a chord, and of a fan-out that has ended.
func BenchmarkFamily(b *testing.B) {
	members := setting.Number(b, "BENCH_MEMBERS", familySize)
	if members == 0 || members%api.ManyMax != 0 {
		b.Fatalf("BENCH_MEMBERS is %d: set it to a multiple of %d", members, api.ManyMax)
	}

	useDefaultCollector(b)
	for b.Loop() {
		p := cluster.New(b)
		p.Start()
		nc := p.Conn()

		mustAsk(b, nc, "function.create", `{"name":"shop.part","task":{"name":"shop.part","module":"shop"}}`, `"id"`)
		for n := 0; n < members; n += api.ManyMax {
			createMany(b, nc, n, memberOf("group", ""))
			createMany(b, nc, n, memberOf("chord", `{"task":"shop.total","args":[],"kwargs":{},"options":{"task_id":"body"},"subtask_type":null}`))
		}

		measureFamily(b, nc, "group", "group", members)
		measureFamily(b, nc, "group-member", "group-77", members)
		measureFamily(b, nc, "chord", "body", members)
		measureFamily(b, nc, "chord-member", "chord-77", members)

		calls := min(members, api.FanOutCallsMax)
		run, call := fanOut(b, nc, calls)
		measureFamily(b, nc, "fan-out", run, calls)
		measureFamily(b, nc, "fan-out-member", call, calls)
		p.Kill()
	}
	b.ReportMetric(0, "ns/op")
}

// memberOf makes the items of a group as Celery's transport does. With a body, it is a chord.
func memberOf(group, body string) func(n int) []byte {
	canvas := ""
	if body != "" {
		canvas = `,"canvas":{"chord":` + body + `}`
	}

	return func(n int) []byte {
		id := fmt.Sprintf("%s-%d", group, n)
		envelope := fmt.Sprintf(`{"id":%q,"positional":["n"],"headers":{"group":%q,"group_index":%d},"properties":{"reply_to":"%036d"}%s}`, id, group, n, 0, canvas)
		return fmt.Appendf(nil, `{"name":%q,"key":"%[1]s/1","function":"shop.part","after":"0s","data":{"n":%d,"_celery":%s}}`, id, n, envelope)
	}
}

// fanOut runs a function with some calls, and returns the ids of its run and of its last call.
func fanOut(b *testing.B, nc *nats.Conn, calls int) (run, call string) {
	b.Helper()
	const patience = 20 * time.Minute

	mustAsk(b, nc, "function.create", fmt.Sprintf(`{"name":"fan","code":%q}`, fanOutCode), `"id"`)
	mustAsk(b, nc, "function.run", fmt.Sprintf(`{"id":"fan","key":"fan","data":{"calls":%d}}`, calls), `"id"`)

	for began := time.Now(); time.Since(began) < patience; time.Sleep(time.Second) { // real processes, real time
		answer, err := ask(nc, "run.count", []byte(`{"function":"fan","status":"Failed"}`))
		if err == nil && bytes.Equal(answer, []byte(counted(2))) {
			break
		}
	}

	var page api.Page[api.Run]
	answer, err := ask(nc, "run.list", []byte(`{"function":"fan","limit":1}`))
	if err != nil || json.Unmarshal(answer, &page) != nil || len(page.Records) == 0 || page.Records[0].CalledBy == nil {
		b.Fatalf("the newest run is %.300s, want a call: %v", answer, err)
	}
	return page.Records[0].CalledBy.Run, page.Records[0].ID
}

func measureFamily(b *testing.B, nc *nats.Conn, name, id string, members int) {
	b.Helper()

	took := make([]time.Duration, 5)
	want := fmt.Sprintf(`"size":%d,`, members)
	for n := range took {
		took[n] = mustAsk(b, nc, "run.family", fmt.Sprintf(`{"id":%q}`, id), want)
	}

	if median := report(b, name, took); members == familySize && median > familyOpensWithin {
		b.Errorf("the family of the %s takes %s, want at most %s", name, median, familyOpensWithin)
	}
}
