package scheduler_test

import (
	"context"
	"encoding/hex"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

const streamID = "01STREAM"

// harness runs a scheduler inside a synctest bubble. The log is in memory, and fake executors exchange the real
// messages over a local bus.
type harness struct {
	t   *testing.T
	log *memlog.Log
	bus *localBus
	*scheduler.Scheduler
	processes int
	// store is that of the next process. Without one, each process reads the whole log.
	store store.Dir
	// clockOffset is how far the wall clock has jumped, in nanoseconds.
	clockOffset atomic.Int64
	// isolated is what Config.Isolated says.
	isolated atomic.Bool
	loadsApp atomic.Bool
	// hidesExecutors is what Config.MayHideExecutors says.
	hidesExecutors atomic.Bool
	// saveRows is small, so that rows leave memory all the time.
	saveRows         int
	auditEvery       uint64
	logger           *slog.Logger
	eventLevel       func() (int, []string) // nil outside of an upgrade
	zones            command.Zones          // of the next process; nil for the database of the machine
	roster           []byte                 // what the last process has saved
	lastAcknowledged uint64                 // see scheduler.Config
}

func newHarness(t *testing.T, faults memlog.Faults) *harness {
	return &harness{
		t: t, log: memlog.New(faults), bus: &localBus{handlers: map[string][]*subscription{}},
		logger: slog.New(slog.DiscardHandler), saveRows: 8,
	}
}

// withScheduler runs a test in simulated time, with a harness whose scheduler has started.
func withScheduler(t *testing.T, test func(*testing.T, *harness)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.boot()
		defer h.Stop()
		test(t, h)
	})
}

// withRareCheckpoints is withScheduler with the default of Config.SaveRows. A checkpoint ends a commit, so tests that count
// commits need it.
func withRareCheckpoints(t *testing.T, test func(*testing.T, *harness)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.saveRows = 0
		h.boot()
		defer h.Stop()
		test(t, h)
	})
}

// boot starts a new process of the single node "local" on the log.
func (h *harness) boot() *scheduler.Scheduler {
	h.t.Helper()
	return h.bootOn(h.log)
}

// bootOn is boot with another access to the log.
func (h *harness) bootOn(log eventlog.Log) *scheduler.Scheduler {
	h.t.Helper()
	h.processes++
	s := scheduler.New(scheduler.Config{
		Node: "local", Process: string(rune('A' + h.processes)), Version: "test",
		Log: log, Alone: true, Stream: streamID, Bus: h.bus, Store: h.store, SaveRows: h.saveRows,
		Clock: h.clock, Zones: h.zones,
		Logger: h.logger, EventLevel: h.eventLevel, Purge: h.log.Purge, Isolated: h.isolated.Load, LoadsApp: h.loadsApp.Load,
		MayHideExecutors: func(context.Context) bool { return h.hidesExecutors.Load() },
		LastAcknowledged: h.lastAcknowledged,
		Roster:           h.roster, SaveRoster: h.saveRoster,
		SecretsKey: &secretkey.Ring{Path: filepath.Join(h.t.TempDir(), secretkey.File)},
	})
	if err := s.Start(h.t.Context()); err != nil {
		h.t.Fatal(err)
	}
	h.Scheduler = s
	return s
}

func (h *harness) saveRoster(content []byte) error {
	h.roster = content
	return nil
}

// clock is the wall clock of the nodes. A test makes it jump with clockOffset.
func (h *harness) clock() time.Time { return time.Now().Add(time.Duration(h.clockOffset.Load())) }

func (h *harness) by(user string) command.By {
	return command.By{User: user, Now: eventlog.TimeOf(h.clock()), CauseIndex: -1}
}

// do runs commands and fails the test if one is refused.
func (h *harness) do(commands ...command.Command) {
	h.t.Helper()
	answer, err := h.Do(h.t.Context(), scheduler.Request{Commands: commands})
	if err != nil {
		h.t.Fatal(err)
	}
	for _, o := range answer.Results {
		if o.Err != nil {
			h.t.Fatal(o.Err)
		}
	}
}

// createFunction creates a function whose name and id suffix are id.
func (h *harness) createFunction(id, code string) {
	h.t.Helper()
	c, err := command.NewCreate(h.by("admin"), eventlog.EntityFunction, request(api.FunctionInput{Name: &id, Code: &code}), eventlog.PrefixFunction+id)
	if err != nil {
		h.t.Fatal(err)
	}
	h.do(c)
}

// newUser returns a command that creates a user.
func (h *harness) newUser(id string) command.Create {
	h.t.Helper()
	c, err := command.NewCreate(h.by("admin"), eventlog.EntityUser, request(api.UserInput{ID: id}), "")
	if err != nil {
		h.t.Fatal(err)
	}
	return c
}

// newItem returns a command that creates an item, due after the given time.
func (h *harness) newItem(id, function string, in time.Duration, change ...func(*api.ItemInput)) command.Create {
	h.t.Helper()
	at := time.Now().UTC().Add(in).Format(time.RFC3339Nano)
	input := api.ItemInput{Name: &id, RunDateTime: &at, Function: &api.RefInput{IDOrName: function}}
	for _, c := range change {
		c(&input)
	}
	c, err := command.NewCreate(h.by("admin"), eventlog.EntityItem, request(input), eventlog.PrefixItem+id)
	if err != nil {
		h.t.Fatal(err)
	}
	return c
}

// status returns an item's current status.
func (h *harness) status(id string) projection.Status {
	h.t.Helper()
	var status projection.Status
	if err := h.Read(h.t.Context(), func(s *projection.State) { status = s.Job(eventlog.PrefixItem + id).Status }); err != nil {
		h.t.Fatal(err)
	}
	return status
}

// commits returns all commits in the log, as eventlog/check reads them.
func (h *harness) commits() []check.Commit {
	h.t.Helper()
	info, err := h.log.Info(h.t.Context())
	if err != nil {
		h.t.Fatal(err)
	}
	var all []check.Commit
	done := errors.New("done")
	err = h.log.Follow(h.t.Context(), info.FirstSeq, func(m eventlog.Message) error {
		all = append(all, check.Commit{Seq: m.Seq, Subject: eventlog.DefaultPrefix.Subject(m.Node), Body: m.Body})
		if m.Seq == info.LastSeq {
			return done
		}
		return nil
	})
	if !errors.Is(err, done) {
		h.t.Fatal(err)
	}
	return all
}

// judge checks the log with eventlog/check, and fails the test if it violates a property. A scheduler that runs must
// have the state of the log.
func (h *harness) judge() *check.Verdict {
	h.t.Helper()
	v := check.Log(h.commits())
	for n, violation := range v.Violations {
		if n == 10 {
			break
		}
		h.t.Error(violation)
	}
	if h.Scheduler != nil && h.Healthy() == nil {
		h.wantStateOfLog(h.Scheduler)
	}
	return v
}

// localBus delivers messages inside the bubble. Each subscription receives them in order.
type localBus struct {
	mu       sync.Mutex
	handlers map[string][]*subscription
}

type subscription struct {
	queue chan [2]string
	stop  chan struct{}
}

func (b *localBus) Publish(subject string, body []byte) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	for pattern, subs := range b.handlers {
		if !matches(pattern, subject) {
			continue
		}
		for _, s := range subs {
			s.queue <- [2]string{subject, string(body)}
		}
	}
	return nil
}

func matches(pattern, subject string) bool {
	p, s := strings.Split(pattern, "."), strings.Split(subject, ".")
	if len(p) != len(s) {
		return false
	}
	for n := range p {
		if p[n] != "*" && p[n] != s[n] {
			return false
		}
	}
	return true
}

func (b *localBus) Subscribe(subject string, handle func(string, []byte)) (func(), error) {
	s := &subscription{queue: make(chan [2]string, 100_000), stop: make(chan struct{})}
	b.mu.Lock()
	b.handlers[subject] = append(b.handlers[subject], s)
	b.mu.Unlock()
	go func() {
		for {
			select {
			case <-s.stop:
				return
			case m := <-s.queue:
				handle(m[0], []byte(m[1]))
			}
		}
	}()
	return func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		for n, other := range b.handlers[subject] {
			if other == s {
				b.handlers[subject] = append(b.handlers[subject][:n:n], b.handlers[subject][n+1:]...)
			}
		}
		close(s.stop)
	}, nil
}

// answerSubject keeps the answers to concurrent questions apart, as the inboxes of NATS do.
func answerSubject(subject string, question []byte) string {
	return "answer:" + subject + hex.EncodeToString(question)
}

// Request sends a message to the subscription "ask:"+subject and waits for the answer.
func (b *localBus) Request(ctx context.Context, subject string, body []byte) ([]byte, error) {
	answer := make(chan []byte, 1)
	b.mu.Lock()
	subs := b.handlers["ask:"+subject]
	b.mu.Unlock()
	if len(subs) == 0 {
		return nil, nats.ErrNoResponders
	}
	stop, err := b.Subscribe(answerSubject(subject, body), func(_ string, body []byte) { answer <- body })
	if err != nil {
		return nil, err
	}
	defer stop()
	if err := b.Publish("ask:"+subject, body); err != nil {
		return nil, err
	}
	select {
	case a := <-answer:
		return a, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// request encodes an input as the JSON that a caller sends.
func request(in any) jsontext.Value {
	b, err := json.Marshal(in)
	if err != nil {
		panic(err)
	}
	return b
}
