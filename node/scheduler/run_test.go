package scheduler_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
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

// A start from a snapshot gives the same state as a start from the whole log.
func TestAStartFromASnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.snapshot = filepath.Join(t.TempDir(), "snapshot")
		h.boot()
		e := h.startExecutor("local", "i1", 8, succeed(time.Millisecond))
		defer e.kill()
		h.createFunction("hello", "code")
		for i := range 400 {
			h.do(h.newItem(fmt.Sprintf("%016d", i), "hello", time.Duration(i)*time.Second))
		}
		time.Sleep(100 * time.Second)
		synctest.Wait()
		h.Stop() // writes a snapshot
		if _, err := os.Stat(h.snapshot); err != nil {
			t.Fatal(err)
		}
		h.boot()
		time.Sleep(50 * time.Second)
		synctest.Wait()
		fromSnapshot := encodedState(h)
		h.snapshot = ""
		h.Stop()
		h.boot() // reads the whole log
		fromLog := encodedState(h)
		for p := range fromSnapshot {
			if !bytes.Equal(fromSnapshot[p], fromLog[p]) {
				t.Errorf("the states of partition %d differ", p)
			}
		}
		h.Stop()
	})
}

// encodedState returns the encoded state of each partition. Call it while no commit is being stored.
func encodedState(h *harness) [][]byte {
	h.t.Helper()
	synctest.Wait()
	var all [][]byte
	if _, err := h.Read(h.t.Context(), func(s *projection.State) {
		for p := range eventlog.Partitions {
			b, err := s.Partition(p).Encode()
			if err != nil {
				h.t.Error(err)
			}
			all = append(all, b)
		}
	}); err != nil {
		h.t.Fatal(err)
	}
	return all
}

// A snapshot that is written under load has, for each partition, the state after some commit of the log.
func TestSnapshotUnderLoad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, delayAppends(500*time.Microsecond))
		h.snapshot, h.snapshotEvents = filepath.Join(t.TempDir(), "snapshot"), 200
		h.boot()
		e := h.startExecutor("local", "i1", 8, succeed(time.Millisecond))
		defer e.kill()
		h.createFunction("hello", "code")
		var creating sync.WaitGroup
		for w := range 20 {
			creating.Go(func() {
				for i := range 250 {
					h.do(h.newItem(fmt.Sprintf("%08d%08d", w, i), "hello", time.Millisecond))
				}
			})
		}
		creating.Wait()
		time.Sleep(time.Second) // the snapshot gets the remaining partitions
		if h.Stats().Stalls.Load() < eventlog.Partitions {
			t.Fatalf("the snapshot has %d partitions, want %d", h.Stats().Stalls.Load(), eventlog.Partitions)
		}
		snapshot, err := os.ReadFile(h.snapshot)
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		h.Stop()
		checkSections(h, snapshot)
		// Restart as if the process had ended right after that snapshot.
		if err := os.WriteFile(h.snapshot, snapshot, 0o600); err != nil {
			t.Fatal(err)
		}
		h.boot()
		fromSnapshot := encodedState(h)
		h.Stop()
		h.snapshot = ""
		h.boot()
		defer h.Stop()
		for p, fromLog := range encodedState(h) {
			if !bytes.Equal(fromSnapshot[p], fromLog) {
				t.Errorf("the states of partition %d differ", p)
			}
		}
	})
}

// checkSections checks that each section of a snapshot is the fold of the log up to its sequence.
func checkSections(h *harness, snapshot []byte) {
	h.t.Helper()
	in := cbor.NewDecoder(bytes.NewReader(snapshot))
	var header map[int]any
	if err := in.Decode(&header); err != nil {
		h.t.Fatal(err)
	}
	log, state, folded := h.commits(), projection.NewState(), uint64(0)
	for {
		var section struct {
			Partition int    `cbor:"1,keyasint"`
			Seq       uint64 `cbor:"2,keyasint"`
			Body      []byte `cbor:"4,keyasint"`
		}
		if err := in.Decode(&section); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			h.t.Fatal(err)
		}
		if section.Partition < 0 {
			continue
		}
		for ; folded < section.Seq; folded++ { // sections come in the order of the log
			c := log[folded]
			if _, _, err := state.Fold(eventlog.Message{Seq: c.Seq, Node: "local", Body: c.Body}); err != nil {
				h.t.Fatal(err)
			}
		}
		if want, err := state.Partition(section.Partition).Encode(); err != nil || !bytes.Equal(want, section.Body) {
			h.t.Errorf("partition %d differs from the fold of the log up to %d; error: %v", section.Partition, section.Seq, err)
		}
	}
}
