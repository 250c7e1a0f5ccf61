package scheduler_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// newCancel returns a command that cancels an item.
func newCancel(h *harness, id string) command.CancelJob {
	h.t.Helper()
	c, err := command.NewCancelJob(h.by("admin"), api.Cancel{ID: eventlog.PrefixItem + id})
	if err != nil {
		h.t.Fatal(err)
	}
	return c
}

// A run uses the newest code whose update was acknowledged before its claim.
func TestARunUsesTheNewestCode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, delayAppends(time.Millisecond))
		h.boot()
		defer h.Stop()
		e := h.startExecutor("local", "i1", 16, succeed(time.Millisecond))
		defer e.kill()
		h.createFunction("hello", "version 1")
		for i := range 500 {
			h.do(h.newItem(fmt.Sprintf("%016d", i), "hello", time.Duration(i)*10*time.Millisecond))
		}
		// Each acknowledged version, with the time of its acknowledgement.
		type update struct {
			at      time.Time
			version int
		}
		updates := []update{{time.Now(), 1}}
		for n := 2; n < 150; n++ {
			code := fmt.Sprint("version ", n)
			h.updateFunction("hello", api.FunctionInput{Code: &code})
			updates = append(updates, update{time.Now(), n})
			time.Sleep(30 * time.Millisecond)
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		v := h.judge()
		if v.AllEnded(); len(v.Violations) > 0 {
			t.Fatal(v.Violations)
		}
		checked := 0
		for run, received := range e.runs() {
			claimed := v.Items[eventlog.ItemOfRun(run)].Claims[0].At
			for _, u := range updates {
				// Events have times in milliseconds. An update in the same millisecond as the
				// claim may be before or after it.
				if u.at.Before(claimed) && received[0].Version < u.version {
					t.Errorf("run %s, claimed at %v, was sent version %d; %d was acknowledged at %v", run, claimed, received[0].Version, u.version, u.at)
				}
			}
			if received[0].Code != "" && received[0].Code != fmt.Sprint("version ", received[0].Version) {
				t.Errorf("run %s was sent %q as version %d", run, received[0].Code, received[0].Version)
			}
			checked++
		}
		if checked != 500 {
			t.Fatalf("%d runs were received, want 500", checked)
		}
	})
}

// If an executor reports that it lacks the code, it gets the same attempt again, with the code.
func TestMissingCodeIsSent(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		reported := false
		e := h.startExecutor("local", "i1", 1, nil)
		e.run = func(r wire.Run) (wire.Outcome, time.Duration) {
			return wire.Outcome{Kind: wire.Completed, Result: []byte("1")}, time.Millisecond
		}
		e.drop = func(r wire.Run) bool {
			if reported || r.Run != "run_0000000000000002" {
				return false
			}
			reported = true
			go e.report(wire.Outcome{
				Kind: wire.CodeMissing, Stream: r.Stream, Incarnation: e.incarnation,
				Partition: r.Partition, Run: r.Run, Attempt: r.Attempt,
			})
			return true
		}
		defer e.kill()
		h.createFunction("hello", "code")
		h.do(h.newItem("0000000000000001", "hello", 0))
		time.Sleep(time.Second)
		h.do(h.newItem("0000000000000002", "hello", 0))
		time.Sleep(time.Second)
		synctest.Wait()
		runs := e.runs()
		if first := runs["run_0000000000000001"]; len(first) != 1 || first[0].Code == "" {
			t.Errorf("the first run was sent as %+v, want one message with code", first)
		}
		if second := runs["run_0000000000000002"]; len(second) != 1 || second[0].Code == "" || second[0].Attempt != 1 {
			t.Errorf("the second run was sent as %+v, want one more message of attempt 1, with code", second)
		}
		v := h.judge()
		if v.AllEnded(); len(v.Violations) > 0 {
			t.Fatal(v.Violations)
		}
	})
}

// A report counts only if its executor, incarnation, attempt and stream are those of the open claim.
func TestReportsOfOtherAttemptsChangeNothing(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 1, succeed(10*time.Second))
		defer e.kill()
		h.createFunction("slow", "code")
		h.do(h.newItem("0000000000000001", "slow", 0))
		time.Sleep(time.Second)
		valid := wire.Outcome{
			Kind: wire.Completed, Stream: streamID, Incarnation: "i1", Result: []byte("1"),
			Run: "run_0000000000000001", Attempt: 1,
			Partition: eventlog.PartitionOf(eventlog.EntityItem, "sci_0000000000000001"),
		}
		send := func(name string, change func(*wire.Outcome)) {
			o := valid
			change(&o)
			(&executor{bus: e.bus, name: name}).report(o)
		}
		send("other", func(*wire.Outcome) {})
		send("local", func(o *wire.Outcome) { o.Incarnation = "i0" })
		send("local", func(o *wire.Outcome) { o.Attempt = 2 })
		send("local", func(o *wire.Outcome) { o.Stream = "another" })
		send("local", func(o *wire.Outcome) { o.Run = "run_0000000000000009" })
		time.Sleep(time.Second)
		synctest.Wait()
		if got := h.status("0000000000000001"); got != projection.Processing {
			t.Fatalf("after invalid reports, the item is %v, want Processing", got)
		}
		send("local", func(*wire.Outcome) {})
		time.Sleep(time.Second)
		synctest.Wait()
		if got := h.status("0000000000000001"); got != projection.Completed {
			t.Fatalf("after a valid report, the item is %v, want Completed", got)
		}
	})
}

// Items wait until an executor has a free slot, and can be canceled meanwhile. They run by priority, then by due
// time.
func TestItemsRunByPriority(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createFunction("hello", "code")
		for n, priority := range []int{0, 0, 5, -1, 5} {
			h.do(h.newItem(fmt.Sprintf("%016d", n), "hello", time.Duration(n)*time.Millisecond, func(in *api.ItemInput) { in.Priority = &priority }))
		}
		time.Sleep(time.Second)
		e := h.startExecutor("local", "i1", 1, succeed(time.Second))
		defer e.kill()
		time.Sleep(1500 * time.Millisecond)
		synctest.Wait()
		if got := h.status(fmt.Sprintf("%016d", 1)); got != projection.Queued {
			t.Errorf("an item without a free slot is %v, want Queued", got)
		}
		h.do(newCancel(h, fmt.Sprintf("%016d", 1)))
		time.Sleep(10 * time.Second)
		synctest.Wait()
		var order []string
		for _, r := range e.received {
			order = append(order, r.Run[len(r.Run)-1:])
		}
		if got := fmt.Sprint(order); got != "[2 4 0 3]" {
			t.Errorf("the items ran in the order %s, want [2 4 0 3]", got)
		}
		v := h.judge()
		if v.AllEnded(); len(v.Violations) > 0 {
			t.Fatal(v.Violations)
		}
	})
}

// CancelRun stops an attempt, and returns when the attempt has ended.
func TestCancelRun(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 1, succeed(time.Hour))
		defer e.kill()
		h.createFunction("slow", "code")
		h.do(h.newItem("0000000000000001", "slow", time.Second))
		h.do(h.newItem("0000000000000002", "slow", time.Second))
		if _, err := h.CancelRun(t.Context(), nil, h.by("admin"), "run_0000000000000002", "early"); err != nil || h.status("0000000000000002") != projection.Canceled {
			t.Errorf("a cancel before the first claim got the error %v and left the item %v, want Canceled", err, h.status("0000000000000002"))
		}
		if _, err := h.CancelRun(t.Context(), nil, h.by("admin"), "run_0000000000000003", "unknown"); !api.Is(err, api.NotFound) {
			t.Errorf("a cancel of an unknown run got the error %v, want not_found", err)
		}
		time.Sleep(2 * time.Second)
		if _, err := h.CancelRun(t.Context(), nil, h.by("admin"), "run_0000000000000001", "enough"); err != nil {
			t.Fatal(err)
		}
		if got := h.status("0000000000000001"); got != projection.Canceled {
			t.Fatalf("after the cancel, the item is %v, want Canceled", got)
		}
		h.judge()
	})
}
