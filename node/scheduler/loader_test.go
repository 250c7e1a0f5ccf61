package scheduler_test

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// lines is what the schedulers of a harness log.
type lines struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lines) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *lines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func (l *lines) have(text string) bool { return strings.Contains(l.String(), text) }

// listen gathers what the next processes log.
func (h *harness) listen() *lines {
	l := new(lines)
	h.logger = slog.New(slog.NewTextHandler(l, nil))
	return l
}

// builtAnew is what a node logs when it gives up its store.
const builtAnew = "the store cannot be used"

// withStore is withScheduler with the function hello, and a store that lasts through restarts.
func withStore(t *testing.T, test func(*testing.T, *harness)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.store = store.InMemory()
		h.boot()
		defer func() { h.Stop() }()
		h.createFunction("hello", "code")
		test(t, h)
	})
}

// restart stops the node, and starts it again after a pause.
func (h *harness) restart(pause time.Duration) {
	h.t.Helper()
	h.Stop()
	time.Sleep(pause)
	h.boot()
}

// createLater creates items of hello that are due in an hour. Their names end with a number of four digits.
func (h *harness) createLater(name string, count int) {
	h.t.Helper()
	var items []command.Command
	for n := range count {
		items = append(items, h.newItem(fmt.Sprintf("%s%04d", name, n), "hello", time.Hour))
	}
	h.do(items...)
}

// spoilStore overwrites all files of a store that is closed.
func (h *harness) spoilStore() error {
	names, err := h.store.FS.List(h.store.Path)
	for _, name := range names {
		f, err := h.store.FS.Create(h.store.FS.PathJoin(h.store.Path, name), vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		if _, err := f.Write([]byte("of another program")); errors.Join(err, f.Close()) != nil {
			return err
		}
	}
	return err
}

// A start goes on from the store, and comes to the same state as a fold of the whole log.
func TestAStartFromTheStore(t *testing.T) {
	withStore(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 8, succeed(time.Millisecond))
		defer e.kill()
		for n := range 400 {
			h.do(h.newItem(fmt.Sprintf("%016d", n), "hello", time.Duration(n)*time.Second))
		}
		time.Sleep(100*time.Second + 500*time.Millisecond)
		log, last := h.listen(), h.LastSeq()
		h.restart(0)
		if !log.have(fmt.Sprintf("from=%d seq=%d", last, last)) {
			t.Errorf("want a start from the store at %d; got:\n%s", last, log)
		}
		time.Sleep(100 * time.Second)
		if h.judge(); len(e.runs()) != 201 {
			t.Errorf("%d runs have started, want 201", len(e.runs()))
		}
	})
}

func TestAStoreThatDoesNotFitTheLogIsBuiltAnew(t *testing.T) {
	setting.Long(t)
	// ofCopy takes the store of a copy of the data directory, which has gone on by itself.
	ofCopy := func(commits int) func(*harness) {
		return func(h *harness) {
			copied := h.replay(len(h.commits()))
			copied.store = h.store
			copied.boot()
			defer copied.Stop()
			for n := range commits {
				copied.createLater(fmt.Sprint("copy", n), 1)
			}
		}
	}
	for name, c := range map[string]struct {
		spoil func(*harness)
		want  string
	}{
		"it is of another copy":  {ofCopy(1), "of another copy"},
		"it is ahead of the log": {ofCopy(20), "the event log ends at"},
		"it is damaged":          {func(h *harness) { _ = h.spoilStore() }, builtAnew},
	} {
		t.Run(name, func(t *testing.T) {
			withStore(t, func(t *testing.T, h *harness) {
				h.Stop()
				c.spoil(h)
				spoiled := h.store
				h.store = store.Dir{}
				h.boot()
				for n := range 5 {
					h.createLater(fmt.Sprint("item", n), 1)
				}
				h.store = spoiled
				for _, anew := range []bool{true, false} { // the first start replaces the store by its own
					log := h.listen()
					h.restart(0)
					if h.wantStateOfLog(h.Scheduler); log.have(builtAnew) != anew || log.have(c.want) != anew {
						t.Errorf("want a line that the store is built anew: %t; got:\n%s", anew, log)
					}
				}
			})
		})
	}
}

// breakReads starts the node again, with a store whose files cannot be read until it is removed.
func (h *harness) breakReads() {
	var broken atomic.Bool
	h.store.FS = errorfs.Wrap(h.store.FS, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpRemoveAll {
			broken.Store(false)
		}
		if op.Kind == errorfs.OpFileReadAt && broken.Load() {
			return syscall.EIO
		}
		return nil
	}))
	h.restart(0)
	h.sample(h.Scheduler)
	synctest.Wait()
	broken.Store(true)
}

// A request that meets a failed read stores nothing and gets unavailable. The node builds its store anew, and then takes it.
func TestAFailedReadIsNeverNotFound(t *testing.T) {
	setting.Long(t)
	const id = "item0150"
	for name, request := range map[string]func(*harness) scheduler.Request{
		"a command reads the job": func(h *harness) scheduler.Request {
			return scheduler.Request{Commands: []command.Command{newCancel(h, id)}}
		},
		"a command after one that was accepted": func(h *harness) scheduler.Request {
			return scheduler.Request{Commands: []command.Command{h.newUser("ada"), newCancel(h, id)}}
		},
		"the view of a request": func(h *harness) scheduler.Request {
			return scheduler.Request{Commands: []command.Command{h.newUser("ada")}, View: func(s *projection.State) { s.Job(eventlog.PrefixItem + id) }}
		},
		"the look for a repetition": func(h *harness) scheduler.Request {
			return h.once("request 150", "other")
		},
	} {
		t.Run(name, func(t *testing.T) {
			withStore(t, func(t *testing.T, h *harness) {
				for n := range 300 {
					h.do(h.once(fmt.Sprint("request ", n), fmt.Sprintf("item%04d", n)).Commands...)
				}
				log := h.listen()
				h.breakReads()
				before := len(h.commits())
				if answer, err := h.Do(withTimeout(t), request(h)); !api.Is(err, api.Unavailable) {
					t.Errorf("got %+v and the error %v, want unavailable", answer.Results, err)
				}
				if h.wantStateOfLog(h.Scheduler); len(h.commits()) != before || !log.have(builtAnew) || log.have("report") {
					t.Errorf("got %d further commits, want none, and a new store:\n%s", len(h.commits())-before, log)
				}
				answer, err := h.Do(withTimeout(t), request(h))
				if err != nil || answer.Repeated == nil && answer.Results[len(answer.Results)-1].Events == 0 {
					t.Errorf("the repetition got %+v and the error %v, want success", answer, err)
				}
				h.judge()
			})
		})
	}
}

func TestReadsAndRunsOutlastAFailedRead(t *testing.T) {
	const id = eventlog.PrefixItem + "item0150"
	for name, test := range map[string]func(*testing.T, *harness){
		"a read waits for the new store": func(t *testing.T, h *harness) {
			if !hasItem(t, h.Scheduler, "item0150") {
				t.Error("the item is not found")
			}
		},
		"a query is unavailable once": func(t *testing.T, h *harness) {
			var job *projection.Job
			find := func(v *projection.Snapshot) error { job = v.Job(id); return nil }
			if err := h.Query(withTimeout(t), find); !api.Is(err, api.Unavailable) {
				t.Errorf("got the error %v, want unavailable", err)
			}
			if err := h.Query(withTimeout(t), find); err != nil || job == nil {
				t.Errorf("the next query got %v and the error %v, want the item", job, err)
			}
		},
		"all jobs run": func(t *testing.T, h *harness) {
			e := h.startExecutor("local", "i1", 8, succeed(time.Millisecond))
			defer e.kill()

			time.Sleep(time.Hour + 5*time.Second) // a read may fail after the first claims, whose reports are then repeated
			if len(e.runs()) != 300 {
				t.Errorf("%d runs have started, want 300", len(e.runs()))
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			withStore(t, func(t *testing.T, h *harness) {
				h.createLater("item", 300)
				log := h.listen()
				h.breakReads()
				test(t, h)
				if h.judge(); !log.have(builtAnew) || log.have("report") {
					t.Errorf("want a new store, and no defect:\n%s", log)
				}
			})
		})
	}
}

// once is a request with an id that creates an item.
func (h *harness) once(requestID, item string) scheduler.Request {
	h.t.Helper()
	by, at := h.by("admin"), time.Now().UTC().Add(time.Hour).Format(time.RFC3339Nano)
	by.Cause = requestID
	c, err := command.NewCreate(by, eventlog.EntityItem, request(api.ItemInput{Name: &item, RunDateTime: &at, Function: &api.RefInput{IDOrName: "hello"}}), eventlog.PrefixItem+item)
	if err != nil {
		h.t.Fatal(err)
	}
	return scheduler.Request{Commands: []command.Command{c}, Once: true}
}

// Memory gets the backlog in portions, the earliest first. The jobs with the highest priority are in the last one.
func TestABacklogStartsByPriorityAndTimeAfterARestart(t *testing.T) {
	setting.Long(t)
	withStore(t, func(t *testing.T, h *harness) {
		const count = 10_100
		var items []command.Command
		for n := range count {
			items = append(items, h.newItem(fmt.Sprint(count-n), "hello", time.Hour+time.Duration(n)*time.Millisecond, func(in *api.ItemInput) {
				in.Priority = new(n / (count - 2))
			}))
		}
		h.do(items...)
		h.restart(0)
		e := h.startExecutor("local", "i1", 1, succeed(time.Second))
		defer e.kill()
		time.Sleep(2 * time.Second)
		h.clockOffset.Store(int64(2 * time.Hour)) // so the executor has room from the first portion on
		time.Sleep(6 * time.Second)
		e.mu.Lock()
		defer e.mu.Unlock()
		var got []string
		for _, r := range e.received {
			got = append(got, strings.TrimPrefix(r.Source.ID, eventlog.PrefixItem))
		}
		if want := "2 1 10100 10099 10098"; !strings.HasPrefix(strings.Join(got, " "), want) {
			t.Errorf("the items have started in the order %v, want %s", got, want)
		}
	})
}

func TestAJobThatOnlyTheStoreHasIsMovedOrCanceled(t *testing.T) {
	withStore(t, func(t *testing.T, h *harness) {
		e, began := h.startExecutor("local", "i1", 8, succeed(time.Millisecond)), time.Now()
		defer e.kill()
		move := func(id string, to time.Duration) command.Command {
			return h.edit(eventlog.EntityItem, fmt.Sprintf(`{"id":"sci_%s","run_date_time":%q}`, id, began.Add(to).UTC().Format(time.RFC3339)))
		}
		for _, id := range []string{"earlier", "later", "canceled", "same"} {
			h.do(h.newItem(id, "hello", 10*time.Minute))
		}
		h.sample(h.Scheduler)
		h.do(move("earlier", 5*time.Minute), move("later", 15*time.Minute), newCancel(h, "canceled"))
		time.Sleep(20 * time.Minute)
		h.judge()
		for id, want := range map[string]time.Duration{"earlier": 5 * time.Minute, "same": 10 * time.Minute, "later": 15 * time.Minute} {
			if job := h.job(eventlog.PrefixItem + id); job.Status != projection.Completed || !job.FirstClaimed.Std().Equal(began.Add(want)) {
				t.Errorf("the item %s is %s, and began at %s; want it after %s", id, job.Status, job.FirstClaimed, want)
			}
		}
		if len(e.runs()) != 3 {
			t.Errorf("%d runs have started, want 3", len(e.runs()))
		}
	})
}

func TestAnIdleNodeWakesToLoadWhatIsDueSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.Scheduler = scheduler.New(scheduler.Config{
			Node: "local", Process: "A", Log: h.log, Alone: true, Stream: streamID, Bus: h.bus, Logger: h.logger, Housekeeping: day,
		})
		if err := h.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		defer h.Stop()
		h.createFunction("hello", "code")
		h.createLater("item", 1)
		h.sample(h.Scheduler)
		for _, want := range []bool{false, true} {
			var loaded bool
			if err := h.Look(func(s *projection.State) { _, loaded = s.NextDue() }); err != nil || loaded != want {
				t.Errorf("memory has the item: %t, want %t; error: %v", loaded, want, err)
			}
			time.Sleep(time.Hour - time.Second)
		}
	})
}

func TestAPausedRuleHoldsItemsThatOnlyTheStoreHas(t *testing.T) {
	withStore(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 8, succeed(time.Millisecond))
		defer e.kill()
		h.createFunction("slack", "code")
		h.do(h.newRule("r", `"subject":"a","after":"5m"`))
		h.send("a")
		h.do(command.PauseRule{By: h.by("admin"), Request: api.Pause{ID: ruleID("r")}})
		h.restart(0)
		if time.Sleep(6 * time.Minute); len(e.runs()) != 0 {
			t.Fatal("the item of a paused rule has started")
		}
		h.do(command.ResumeRule{By: h.by("admin"), Request: api.Pause{ID: ruleID("r")}})
		if time.Sleep(time.Second); len(e.runs()) != 1 {
			t.Errorf("%d runs have started after the resume, want 1", len(e.runs()))
		}
	})
}

// filesystem is a disk in memory on which no table of the store fits while it is full.
type filesystem struct {
	vfs.FS
	full atomic.Bool
}

func (f *filesystem) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if f.full.Load() && strings.HasSuffix(name, ".sst") {
		return nil, syscall.ENOSPC
	}
	return f.FS.Create(name, category)
}

func (f *filesystem) GetDiskUsage(string) (vfs.DiskUsage, error) {
	if f.full.Load() {
		return vfs.DiskUsage{}, nil
	}
	return vfs.DiskUsage{AvailBytes: 1 << 30}, nil
}

func TestANodeStartsAndStopsThoughItsStoreDoesNotFitTheDisk(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createFunction("hello", "code")
		for n := range 40 {
			h.do(h.newItem(fmt.Sprint(n), "hello", time.Hour, func(in *api.ItemInput) { in.Data = request(map[string]string{"x": strings.Repeat("x", 50_000)}) }))
		}
		disk := &filesystem{FS: vfs.NewMem()}
		disk.full.Store(true)
		time.AfterFunc(time.Minute, func() { disk.full.Store(false) })
		h.store = store.Dir{FS: disk, Path: "state", Memory: 1 << 20}
		h.restart(0)
		h.do(newCancel(h, "0"))
		h.judge()
		if h.CheckStore() == nil {
			t.Error("the node does not report that its state is in memory")
		}
		if h.Stop(); !disk.full.Load() {
			t.Error("the node has waited for room")
		}
		time.Sleep(2 * time.Minute) // pebble ends when there is room
	})
}

// The manual tells operators to wait for the line that ends a rebuild, so the log must not fold it as a repetition.
func TestEachRebuildLogsItsEnd(t *testing.T) {
	withStore(t, func(t *testing.T, h *harness) {
		log := h.listen()
		folding := logging.Fold(h.logger.Handler())
		defer folding.Flush()
		h.logger = slog.New(folding)
		h.createLater("item", 1)
		h.restart(time.Second)
		h.store = store.InMemory()
		h.restart(time.Second)
		if n := strings.Count(log.String(), "this node has read the event log"); n != 2 {
			t.Errorf("a start and a rebuild logged %d ends:\n%s", n, log)
		}
	})
}
