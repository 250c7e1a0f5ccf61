package scheduler_test

import (
	"encoding/json/v2"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// claimsMax is above the number of claims that one item can get while an executor hands back everything for a
// minute.
const claimsMax = 16

// FuzzExecutor sends invalid executor messages. The scheduler must not panic, and a working executor must complete
// each item. The log must stay short and violate no property.
func FuzzExecutor(f *testing.F) {
	setting.Long(f)
	for seed := range uint64(12) {
		f.Add(seed, []byte(nil))
	}
	f.Add(uint64(100), []byte(`{"version":1,"name":"bad","incarnation":"`+strings.Repeat("x", 10_000)+`","pool":"default","slots":4,"windows":{"local":4}}`))
	f.Add(uint64(101), []byte(`{"type":"belfry.run.reported","data":{"kind":"code_missing","attempt":1}}`))
	f.Add(uint64(102), []byte(`null`))
	f.Fuzz(func(t *testing.T, seed uint64, raw []byte) {
		synctest.Test(t, func(t *testing.T) { testBadExecutor(t, seed, raw) })
	})
}

// badExecutor runs nothing and sends random messages.
type badExecutor struct {
	*executor
	rng  *rand.Rand
	raw  []byte
	seen []wire.Run // the run messages that it has received
}

func testBadExecutor(t *testing.T, seed uint64, raw []byte) {
	h := newHarness(t, memlog.Faults{})
	h.boot()
	defer h.Stop()
	good := h.startExecutor("good", "i1", 2, succeed(50*time.Millisecond))
	defer good.kill()
	h.createFunction("hello", "code")
	bad := &badExecutor{rng: rand.New(rand.NewPCG(seed, 1)), raw: raw} //nolint:gosec // random numbers that a seed repeats
	bad.executor = h.startExecutor("bad", "i1", 4, succeed(1000*time.Hour))
	defer bad.kill()
	const items = 24
	for i := range items {
		h.do(h.newItem(fmt.Sprintf("%016d", i), "hello", time.Duration(i)*time.Second))
	}
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(time.Duration(bad.rng.IntN(300)) * time.Millisecond) {
		bad.send()
	}
	bad.kill()
	time.Sleep(2 * time.Minute) // longer than the longest backoff
	v := h.judge()
	v.AllEnded()
	for _, violation := range v.Violations {
		t.Error(violation)
	}
	for id, i := range v.Items {
		n := len(i.Claims)
		if n == 0 || n > claimsMax {
			t.Errorf("%s was claimed %d times, want 1 to %d", id, n, claimsMax)
		} else if i.Claims[n-1].Executor == "good" && i.Status != "Completed" {
			t.Errorf("%s is %s on the good executor, want Completed", id, i.Status)
		}
	}
	if len(v.Items) != items {
		t.Errorf("got %d items in the log, want %d", len(v.Items), items)
	}
}

// send sends one random message on one of the executor's subjects.
func (e *badExecutor) send() {
	e.mu.Lock()
	e.seen = append(e.seen[:0], e.received...)
	e.mu.Unlock()
	prefix, partition := wire.DefaultPrefix, e.rng.IntN(eventlog.Partitions)
	run := wire.Run{Stream: streamID, RunSpec: wire.RunSpec{Run: "run_0000000000000001", Attempt: 1}}
	if len(e.seen) > 0 {
		run = e.seen[e.rng.IntN(len(e.seen))]
	}
	var subject string
	var message any
	switch e.rng.IntN(3) {
	case 0:
		subject = prefix.HeartbeatSubject(e.name)
		message = map[string]any{
			"version": 1, "name": e.name, "incarnation": e.incarnation, "pool": "default", "slots": 4, "busy": 1,
			"windows": map[string]any{"local": 4}, "connection": e.rng.IntN(3), "leaving": e.rng.IntN(9) == 0,
			"held": []any{map[string]any{"run": run.Run, "attempt": run.Attempt, "partition": run.Partition, "state": "running"}},
		}
	case 1:
		subject = prefix.ReportSubject(e.name, partition)
		kinds := []wire.OutcomeKind{wire.Canceled, wire.HandedBack, wire.CodeMissing, wire.Lost, wire.TimedOut, "", "odd"}
		message = map[string]any{"specversion": "1.0", "type": wire.ReportType, "subject": run.Run, "data": map[string]any{
			"stream": run.Stream, "incarnation": e.incarnation, "partition": run.Partition, "run": run.Run, "attempt": run.Attempt,
			"kind": kinds[e.rng.IntN(len(kinds))], "function_version": 9, "finished": "2000-01-01T00:00:00Z",
		}}
	default:
		subject = prefix.ScheduleSubject(e.name, partition)
		message = map[string]any{
			"stream": run.Stream, "incarnation": e.incarnation, "partition": run.Partition, "run": run.Run, "attempt": run.Attempt, "number": 1,
			"item": map[string]any{"name": "more", "function": "missing", "at": "nonsense"},
		}
	}
	body, err := json.Marshal(e.mutate(message))
	if err != nil {
		return
	}
	switch e.rng.IntN(8) {
	case 0:
		body = e.raw
	case 1:
		for range 1 + e.rng.IntN(4) {
			body[e.rng.IntN(len(body))] = byte(e.rng.Uint32())
		}
	case 2:
		body = body[:e.rng.IntN(len(body))]
	}
	_ = e.bus.Publish(subject, body)
}

// mutate replaces random fields of a message by invalid values.
func (e *badExecutor) mutate(v any) any {
	fields, ok := v.(map[string]any)
	if !ok || e.rng.IntN(3) == 0 {
		return v
	}
	invalid := []any{nil, -1, 1 << 40, 1.5, "", "\x00\n", strings.Repeat("é", 20_000), []any{}, map[string]any{}, true, "9999-12-31T23:59:59Z", "0001-01-01T00:00:00Z"}
	for name, value := range fields {
		switch e.rng.IntN(10) {
		case 0:
			fields[name] = invalid[e.rng.IntN(len(invalid))]
		case 1:
			delete(fields, name)
		default:
			fields[name] = e.mutate(value)
		}
	}
	return fields
}
