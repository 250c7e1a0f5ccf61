package projection_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// rows is a store in a map.
type rows map[string]string

func (r rows) Set(key, value []byte) { r[string(key)] = string(value) }
func (r rows) Delete(key []byte)     { delete(r, string(key)) }

func (r rows) DeleteRange(from, to []byte) {
	maps.DeleteFunc(r, func(key, _ string) bool { return key >= string(from) && key < string(to) })
}

func (r rows) Get(key []byte) ([]byte, error) {
	if value, found := r[string(key)]; found {
		return []byte(value), nil
	}
	return nil, nil
}

func (r rows) Range(from, to []byte, descending bool) (projection.Iterator, error) {
	keys := slices.DeleteFunc(slices.Sorted(maps.Keys(r)), func(key string) bool { return key < string(from) || key >= string(to) })
	if descending {
		slices.Reverse(keys)
	}
	return &iterator{r, append([]string{""}, keys...)}, nil
}

type iterator struct {
	rows rows
	keys []string // from the present one on
}

func (it *iterator) Next() bool    { it.keys = it.keys[1:]; return len(it.keys) > 0 }
func (it *iterator) Key() []byte   { return []byte(it.keys[0]) }
func (it *iterator) Value() []byte { return []byte(it.rows[it.keys[0]]) }
func (it *iterator) Close() error  { return nil }

// stored is a state with its store.
type stored struct {
	*projection.State
	t    rapid.TB
	rows rows
}

func newStored(t rapid.TB) *stored {
	s := &stored{t: t, rows: rows{}}
	s.open()
	return s
}

func (s *stored) open() {
	s.t.Helper()
	var err error
	if s.State, err = projection.Open(s.rows); err != nil {
		s.t.Fatal(err)
	}
}

// add folds events, each from a commit of its own.
func (s *stored) add(events ...*eventlog.Event) {
	for _, e := range events {
		s.Evolve(e, projection.At{Seq: s.Seq() + 1, Node: "local"})
		s.Advance(s.Seq()+1, "commit")
	}
}

func (s *stored) cut() *projection.Checkpoint { return s.Checkpoint(s.Seq(), s.LastCommit) }

func (s *stored) write(c *projection.Checkpoint) {
	s.t.Helper()
	if _, err := c.Write(s.rows); err != nil {
		s.t.Fatal(err)
	}
}

func (s *stored) save() *projection.Snapshot {
	c := s.cut()
	s.write(c)
	c.Evict()
	return projection.NewSnapshot(s.rows)
}

func (s *stored) restart() {
	s.save()
	s.open()
}

// A state that was saved and opened again has the same records and indexes.
func TestAStateComesBackFromItsStore(t *testing.T) {
	s, loaded := newStored(t), newStored(t)
	var all []*eventlog.Event
	for n := range 50 {
		events := life(fmt.Sprintf("sci_%016d", n), &eventlog.Completed{})
		events[0].Cause = fmt.Sprint("request ", n)
		all = append(all, events[:1+n%7]...)
	}
	all = append(all,
		event(eventlog.EntityFunction, "fun_a", 1, 1, &eventlog.FunctionCreated{Name: "a", FunctionSpec: eventlog.FunctionSpec{Code: "c", Version: 1}}),
		event(eventlog.EntityFunction, "fun_b", 1, 1, &eventlog.FunctionCreated{Name: "b"}),
		event(eventlog.EntityFunction, "fun_b", 2, 1, &eventlog.Deleted{}),
		event(eventlog.EntityUser, "u", 1, 1, &eventlog.UserCreated{Name: "u", Fields: eventlog.UserFields{"x": []byte("[1]"), "a": []byte("2")}}))
	for _, e := range all {
		s.add(e)
		loaded.add(e)
		loaded.restart()
	}
	describe := func(s *stored) string {
		text := fmt.Sprint(s.Request("request 7"), s.Deletion(eventlog.EntityFunction, "fun_b"), s.OpenJobs("fun_a"), len(s.RetriesAfter(0)))
		for status := projection.Queued; status <= projection.Canceled; status++ {
			text += fmt.Sprint(" ", s.CountItems(status))
		}
		running := 0
		s.OpenClaims(func(*projection.Job) { running++ })
		s.LoadDue(1<<40, 100)
		for d := s.TakeDue(1 << 40); d != nil; d = s.TakeDue(1 << 40) {
			text += " " + d.ID
		}
		return fmt.Sprint(text, " ", running)
	}
	if got, want := describe(loaded), describe(s); got != want {
		t.Errorf("the state from the store is\n%s, want\n%s", got, want)
	}
	if len(loaded.Request("request 7")) != 1 || loaded.Deletion(eventlog.EntityFunction, "fun_b").Seq == 0 || loaded.FunctionByRef("a", false) == nil || loaded.FunctionByRef("b", false) != nil {
		t.Error("want the request, function a, and function b as deleted")
	}
	if s.save(); !maps.Equal(s.rows, loaded.rows) {
		t.Error("many checkpoints give other rows than one")
	}
}

// Events go on while checkpoints are written. Each job becomes due once, in the order of the times, wherever it is.
func TestTheDueIndex(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s, whole := newStored(t), newStored(t)
		due, taken, revision := map[string]eventlog.Time{}, map[string]bool{}, map[string]uint64{}
		var cut, written []*projection.Checkpoint
		var now eventlog.Time
		change := func(t *rapid.T) {
			id := fmt.Sprintf("sci_%016d", rapid.IntRange(0, 15).Draw(t, "id"))
			at := eventlog.Time(rapid.IntRange(1, 30).Draw(t, "at")) * 10_000
			var data eventlog.Payload
			switch _, open := due[id]; {
			case revision[id] == 0:
				data, due[id] = &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{RunDateTime: at, Function: eventlog.Ref{ID: "f"}}}, at
			case open && rapid.IntRange(0, 3).Draw(t, "move") > 0:
				data, due[id] = &eventlog.Updated{Changes: fmt.Appendf(nil, `{"run_date_time":%q}`, at)}, at
			case open:
				data = &eventlog.Canceled{}
				delete(due, id)
			default:
				return
			}
			revision[id]++
			delete(taken, id)
			s.add(event(eventlog.EntityItem, id, revision[id], 1, data))
			whole.add(event(eventlog.EntityItem, id, revision[id], 1, data))
		}
		write := func(*rapid.T) {
			if len(cut) > 0 {
				s.write(cut[0])
				written, cut = append(written, cut[0]), cut[1:]
			}
		}
		flush := func() {
			for len(cut) > 0 {
				write(t)
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"change": change, "change again": change, "write": write,
			"cut": func(*rapid.T) { cut = append(cut, s.cut()) },
			"evict": func(*rapid.T) {
				if len(written) > 0 {
					written[0].Evict()
					written = written[1:]
				}
			},
			"save": func(*rapid.T) {
				flush()
				for _, c := range written {
					c.Evict()
				}
				s.save()
				written = nil
			},
			"restart": func(*rapid.T) { flush(); s.restart(); written = nil; clear(taken) },
			"take": func(t *rapid.T) {
				now = max(0, now+eventlog.Time(rapid.IntRange(-2, 9).Draw(t, "passed"))*10_000)
				for portion := rapid.IntRange(1, 4).Draw(t, "portion"); s.LoadDue(now, portion); {
				}
				takeAll(t, s, now, due, taken)
			},
		})
		flush()
		s.save()
		if whole.save(); !maps.Equal(s.rows, whole.rows) {
			t.Fatal("many checkpoints give other rows than one")
		}
	})
}

// takeAll takes what is due, and checks it against the due times of the open jobs.
func takeAll(t *rapid.T, s *stored, now eventlog.Time, due map[string]eventlog.Time, taken map[string]bool) {
	last := eventlog.Time(0)
	for d := s.TakeDue(now); d != nil; d = s.TakeDue(now) {
		if due[d.ID] != d.At || taken[d.ID] || d.At > now || d.At < last {
			t.Fatalf("at %v the index returned item %s, due at %v, after one due at %v", now, d.ID, d.At, last)
		}
		last, taken[d.ID] = d.At, true
	}
	for id, at := range due {
		if at <= now && !taken[id] {
			t.Fatalf("at %v the index did not return item %s, due at %v", now, id, at)
		}
	}
}

func TestMemoryHasOnlyTheSavedJobsThatAreDueSoon(t *testing.T) {
	const hour = 3_600_000
	s := newStored(t)
	s.add(created("sci_1", hour, "f"))
	s.save()
	if _, any := s.NextDue(); any {
		t.Error("memory has a saved job that is due in an hour")
	}
	load, any := s.NextLoad()
	s.LoadDue(load, 1)
	if at, _ := s.NextDue(); !any || load >= hour || at != hour {
		t.Errorf("after the load at %v the next job is due at %v, want it loaded before its time", load, at)
	}
}

// The pages of a list have each item once and in order, whatever its status.
func TestScan(t *testing.T) {
	s := newStored(t)
	for n := range 100 {
		events := life(fmt.Sprintf("sci_%016d", n), &eventlog.Completed{})
		events[0].Time = eventlog.Time(1000 + (n*37)%50) // not in order, and each time twice
		s.add(events[:1+n%7]...)
	}
	for _, ascending := range []bool{false, true} {
		var got []projection.Cursor
		for r, before := (projection.Range{Order: projection.ItemsByCreation, Ascending: ascending}), -1; before < len(got); {
			before = len(got)
			for entry := range s.save().Scan(r) {
				if got = append(got, r.Order.Place(&entry.Job)); len(got) == before+3 {
					break
				}
			}
			if last := got[len(got)-1]; ascending {
				r.From = projection.Cursor{Time: last.Time, ID: last.ID + "\x00"}
			} else {
				r.To = last
			}
		}
		if !ascending {
			slices.Reverse(got)
		}
		if len(got) != 100 || !slices.IsSortedFunc(got, projection.Cursor.Compare) || len(slices.Compact(got)) != 100 {
			t.Errorf("ascending: %t; the pages have %v, want 100 items in order", ascending, got)
		}
	}
}

func TestWithKeyFindsTheKeysWithAPrefix(t *testing.T) {
	s := newStored(t)
	for n, key := range []string{"a/3", "", "b", "a", "a/1", "a0", "a/", "a/2"} {
		e := created(fmt.Sprint("sci_", n), 5000, "f")
		e.Data.(*eventlog.ItemCreated).Key = key
		s.add(e)
	}
	var got []string
	for entry := range s.save().WithKey("a/") {
		got = append(got, entry.Key)
	}
	if want := "a/ a/1 a/2 a/3"; strings.Join(got, " ") != want {
		t.Errorf("got the keys %v, want %s", got, want)
	}
}

// The state knows the commits of a request for ten minutes at least, measured by the times of events. Later its rows go.
func TestRequestMemory(t *testing.T) {
	memory := eventlog.Time(projection.RequestMemory.Milliseconds())
	for _, restarts := range []bool{false, true} {
		s := newStored(t)
		happen := func(at eventlog.Time, request string) {
			e := event(eventlog.EntityUser, "u", s.Seq()+1, at, &eventlog.UserUpdated{})
			e.Cause = request
			if s.add(e); restarts {
				s.restart()
			}
		}
		happen(2*memory, "~generated")
		happen(3*memory, "mine") // the last moment of a generation
		happen(3*memory+1, "~generated")
		happen(4*memory, "~generated")
		if mine, generated := s.Request("mine"), s.Request("~generated"); !slices.Equal(mine, []uint64{2}) || len(generated) > 0 {
			t.Errorf("after ten minutes the request has the commits %v, and a generated id %v; want 2, and none", mine, generated)
		}
		before := len(s.rows)
		happen(4*memory+2, "~generated")
		if got := s.Request("mine"); len(got) > 0 || restarts && len(s.rows) != before-1 {
			t.Errorf("a generation later the request has the commits %v, and %d of %d rows are left", got, len(s.rows), before)
		}
	}
}

func TestOpenRunsAndOrphansLastThroughARestart(t *testing.T) {
	s := newStored(t)
	call := func(id, caller string) *eventlog.Event {
		return event(eventlog.EntityRun, id, 1, 1, &eventlog.RunCreated{CalledBy: &eventlog.CalledBy{Run: eventlog.RunOfItem(caller)}})
	}
	for _, id := range []string{"sci_ends", "sci_waits"} {
		s.add(life(id, nil)[:2]...)
		s.add(event(eventlog.EntityItem, id, 3, 1, &eventlog.Suspended{RunAttempt: head(id, 1), Ended: eventlog.Ended{FunctionVersion: 1}}))
	}
	s.add(call("run_orphan", "sci_ends"), call("run_ended", "sci_ends"), call("run_awaited", "sci_waits"),
		event(eventlog.EntityRun, "run_ended", 2, 1, &eventlog.Canceled{}), event(eventlog.EntityItem, "sci_ends", 4, 1, &eventlog.Canceled{}),
		event(eventlog.EntityTrigger, "sts_t", 1, 1, &eventlog.TriggerCreated{}))
	for n, run := range []string{"run_queued", "run_running", "run_done"} {
		s.add(event(eventlog.EntityTrigger, "sts_t", uint64(n+2), 1, &eventlog.TriggerFired{Run: run}))
	}
	s.add(event(eventlog.EntityRun, "run_running", 1, 1, &eventlog.Claimed{}), event(eventlog.EntityRun, "run_done", 1, 1, &eventlog.Canceled{}))
	for _, when := range []string{"before", "after"} {
		if got, want := fmt.Sprint(s.Orphans(), s.OpenRuns("sts_t")), "[run_orphan] [run_queued run_running]"; got != want {
			t.Errorf("%s a restart, the orphans and the open runs are %s, want %s", when, got, want)
		}
		s.restart()
	}
}

func TestAStoreOfAnotherFormIsRefused(t *testing.T) {
	s := newStored(t)
	s.save()
	for key, value := range s.rows {
		if value == projection.Form() {
			s.rows[key] = "another"
		}
	}
	if _, err := projection.Open(s.rows); !errors.Is(err, projection.ErrOtherForm) {
		t.Errorf("got the error %v, want ErrOtherForm", err)
	}
}
