package verify_test

import (
	"bytes"
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/service/verify"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// judgeArgument makes this program the process that judges.
const judgeArgument = "judge"

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == judgeArgument {
		if err := verify.Serve(context.Background(), os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// noBus is a scheduler.Bus without executors.
type noBus struct{}

func (noBus) Publish(string, []byte) error { return nil }
func (noBus) Request(context.Context, string, []byte) ([]byte, error) {
	return nil, errors.New("there are no executors")
}
func (noBus) Subscribe(string, func(string, []byte)) (func(), error) { return func() {}, nil }

// startScheduler starts a scheduler for the time of the test, and creates users with a note.
func startScheduler(t *testing.T, log eventlog.Log, users int, note string) *scheduler.Scheduler {
	t.Helper()
	s := startSchedulerIn(t, log, nil, 0)
	for k := range users {
		by := command.By{User: api.Admin, Now: eventlog.TimeOf(time.Now()), CauseIndex: -1}
		c, refusal := command.NewCreate(by, eventlog.EntityUser, fmt.Appendf(nil, `{"id":"u%d","note":%q}`, k, note), "")
		if refusal == nil {
			_, refusal = s.Do(t.Context(), scheduler.Request{Commands: []command.Command{c}})
		}
		if refusal != nil {
			t.Fatal(refusal)
		}
	}
	return s
}

// startSchedulerIn starts a scheduler with a database of time zones, or with that of the machine if it is nil. A long
// pause between heartbeats makes simulated days quick.
func startSchedulerIn(t *testing.T, log eventlog.Log, zones command.Zones, heartbeats time.Duration) *scheduler.Scheduler {
	t.Helper()
	s := scheduler.New(scheduler.Config{
		Node: "local", Process: "A", Version: "test", Alone: true, Log: log, Stream: "01STREAM", Bus: noBus{}, Zones: zones,
		HeartbeatEvery: heartbeats, Housekeeping: heartbeats, Logger: slog.New(slog.DiscardHandler),
	})
	if err := s.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Stop)
	return s
}

func ignore(api.AuditVerdict) {}

// verdictOf judges a log inside this process.
func verdictOf(t *testing.T, log eventlog.Log, node verify.Sampler, target uint64) api.AuditVerdict {
	t.Helper()
	v, err := verify.Config{}.Verify(t.Context(), log, node, verify.Scope{Target: target}, ignore)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// wrongHash is a sampler with a wrong hash.
type wrongHash struct{ verify.Sampler }

func (w wrongHash) Sample(ctx context.Context) (scheduler.Sample, error) {
	taken, err := w.Sampler.Sample(ctx)
	taken.Hash++
	return taken, err
}

func TestAStateThatDiffersFromTheLogIsFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := memlog.New(memlog.Faults{})
		s := startScheduler(t, log, 0, "")
		v := verdictOf(t, log, wrongHash{s}, s.LastSeq())
		if v.Status != api.VerifyBroken || len(v.Violations) != 1 || v.Violations[0].Property != "P1" || v.Violations[0].Seq != s.LastSeq() {
			t.Errorf("the verdict is %+v, want the violation P1 at the last sequence", v)
		}
	})
}

func TestAMissingCommitIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := memlog.New(memlog.Faults{})
		s := startScheduler(t, log, 5, "")
		s.Stop()
		log.Drop(4)
		v := verdictOf(t, log, s, s.LastSeq())
		if v.Status != api.VerifyBroken || v.Violations[0].Property != "L3" || v.Violations[0].Seq != 4 || v.Checked != 3 {
			t.Errorf("the verdict is %+v, want the violation L3 at sequence 4", v)
		}
		if a := v.Around; a == nil || len(a.Before) == 0 || !strings.Contains(a.Before[len(a.Before)-1], " 3  ") || len(a.At)+len(a.After) > 0 {
			t.Errorf("the context is %+v, want only the events up to sequence 3", a)
		}
	})
}

// truncatedLog is a log whose first commits were removed.
type truncatedLog struct {
	eventlog.Log
	first uint64
}

func (l truncatedLog) Info(ctx context.Context) (eventlog.Info, error) {
	info, err := l.Log.Info(ctx)
	info.FirstSeq = l.first
	return info, err
}

func TestTheVerdictSaysWhereATruncatedLogBegins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := memlog.New(memlog.Faults{})
		s := startScheduler(t, log, 5, "")
		if v := verdictOf(t, truncatedLog{log, 3}, s, s.LastSeq()); v.FirstSeq != 3 || v.Checked != v.LastSeq || v.Commits != int(v.LastSeq)-2 {
			t.Errorf("the verdict is %+v, want all commits from sequence 3 on", v)
		}
	})
}

func TestAnUnreadableLogHasNoVerdict(t *testing.T) {
	unreadable := errors.New("the disk is gone")
	log := memlog.New(memlog.Faults{})
	s := startScheduler(t, log, 5, "")
	faulty := log.With(memlog.Faults{BeforeRead: func() error { return unreadable }})
	if v, err := (verify.Config{}).Verify(t.Context(), faulty, s, verify.Scope{Target: s.LastSeq()}, ignore); !errors.Is(err, unreadable) {
		t.Errorf("the verdict is %+v, error %v, want %v", v, err, unreadable)
	}
}

func inJSON(t *testing.T, v any) string {
	t.Helper()
	b, err := json.Marshal(v, json.Deterministic(true))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// process makes the command of a process that judges.
func process(t *testing.T) func() *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return func() *exec.Cmd { return exec.Command(self, judgeArgument) }
}

func shell(code string) func() *exec.Cmd {
	return func() *exec.Cmd { return exec.Command("/bin/sh", "-c", code) }
}

func TestAProcessOfItsOwnGivesTheSameVerdict(t *testing.T) {
	log := memlog.New(memlog.Faults{})
	s := startScheduler(t, log, 20, "")
	want := verdictOf(t, log, wrongHash{s}, s.LastSeq())
	got, err := verify.Config{Command: process(t)}.Verify(t.Context(), log, wrongHash{s}, verify.Scope{Target: s.LastSeq()}, ignore)
	if err != nil || inJSON(t, got) != inJSON(t, want) || want.Compared != want.Sections || want.Commits < 20 {
		t.Errorf("the verdict is %+v, error %v, want %+v", got, err, want)
	}
}

// A log that needs more memory than allowed has no verdict, and the error says how far the judge came. So does one whose
// judge was killed by the kernel, which does that when the machine has no memory left.
func TestTheLimitOfMemoryEndsAVerification(t *testing.T) {
	setting.Long(t)
	log := memlog.New(memlog.Faults{})
	s := startScheduler(t, log, 300, strings.Repeat("x", 60_000))
	c := verify.Config{Command: process(t), Memory: 12 << 20}
	v, err := c.Verify(t.Context(), log, s, verify.Scope{Target: s.LastSeq()}, ignore)
	full, ok := errors.AsType[*verify.FullError](err)
	if !ok || full.Memory != c.Memory || full.Checked == 0 || full.Checked >= s.LastSeq() {
		t.Errorf("the verdict is %+v, error %v, want that 12 MiB are not enough", v, err)
	}
	c.Command = shell("kill -9 $$")
	if v, err := c.Verify(t.Context(), log, s, verify.Scope{Target: s.LastSeq()}, ignore); !errors.As(err, &full) {
		t.Errorf("after a kill, the verdict is %+v, error %v, want a FullError", v, err)
	}
}

func TestACrashedProcessTellsWhatItPrinted(t *testing.T) {
	log := memlog.New(memlog.Faults{})
	s := startScheduler(t, log, 1, "")
	v, err := verify.Config{Command: shell("echo a stack >&2; exit 2")}.Verify(t.Context(), log, s, verify.Scope{Target: s.LastSeq()}, ignore)
	if crash, ok := errors.AsType[*verify.CrashError](err); !ok || crash.Output != "a stack\n" {
		t.Errorf("the verdict is %+v, error %v, want a CrashError with the output", v, err)
	}
}

// A caller that gives up ends the process, even one that hangs.
func TestTheProcessEndsWithItsCaller(t *testing.T) {
	log := memlog.New(memlog.Faults{})
	s := startScheduler(t, log, 1, "")
	ctx, cancel := context.WithCancel(t.Context())
	hanging := shell(`echo '{"verdict":{}}'; exec sleep 600`)
	if v, err := (verify.Config{Command: hanging}).Verify(ctx, log, s, verify.Scope{Target: s.LastSeq()}, func(api.AuditVerdict) { cancel() }); !errors.Is(err, context.Canceled) {
		t.Errorf("the verdict is %+v, error %v, want %v", v, err, context.Canceled)
	}
}

// The process ends when its input does, so it does not outlive its node.
func TestTheProcessEndsWithItsNode(t *testing.T) {
	var out bytes.Buffer
	if err := verify.Serve(t.Context(), strings.NewReader(""), &out); err == nil || out.Len() > 0 {
		t.Errorf("without a log the answer is %q, error %v, want only an error", &out, err)
	}
}

// createTriggers creates a function, and a trigger in Berlin for each expression.
func createTriggers(t *testing.T, s *scheduler.Scheduler, expressions ...string) {
	t.Helper()
	by := command.By{User: api.Admin, Now: eventlog.TimeOf(time.Now()), CauseIndex: -1, Zones: s.Zone}
	create := func(entity eventlog.Entity, id, in string) {
		c, refusal := command.NewCreate(by, entity, []byte(in), id)
		if refusal == nil {
			_, refusal = s.Do(t.Context(), scheduler.Request{Commands: []command.Command{c}})
		}
		if refusal != nil {
			t.Fatal(refusal)
		}
	}
	create(eventlog.EntityFunction, "fun_0000000000000001", `{"name":"f","code":"pass"}`)
	for n, expression := range expressions {
		create(eventlog.EntityTrigger, fmt.Sprintf("sts_%016d", n), fmt.Sprintf(`{"name":"t","function":"f","cron_schedule":%q,"time_zone":"Europe/Berlin","overlap":"allow"}`, expression))
	}
}

// A node gets a new database of time zones while triggers wait, some days after clocks have changed. The judge, who has
// one of the two, finds no violation, and says how much it leaves out.
func TestTheVerdictSaysWhatItLeavesOut(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	stays := time.FixedZone("Europe/Berlin", 3600)
	for name, c := range map[string]struct {
		before, after *time.Location
		want          []string
	}{
		"the same database": {berlin, berlin, nil},
		"a newer one":       {stays, berlin, []string{"26 due times of 3 schedules follow another time zone database than this one, and were not verified"}},
		"an older one":      {berlin, stays, []string{"17 due times of 3 schedules follow another time zone database than this one, and were not verified"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				time.Sleep(time.Until(time.Date(2000, 3, 24, 12, 0, 0, 0, time.UTC))) // clocks change on the 26th
				renewed := time.Date(2000, 3, 30, 0, 45, 0, 0, time.UTC)
				log := memlog.New(memlog.Faults{})
				s := startSchedulerIn(t, log, func(string) *time.Location {
					if time.Now().Before(renewed) {
						return c.before
					}
					return c.after
				}, 6*time.Hour)
				createTriggers(t, s, "0 9 * * *", "30 2 * * *", "0 * * * *", "*/20 1-3 * * *")
				time.Sleep(8 * 24 * time.Hour)
				v := verdictOf(t, log, s, s.LastSeq())
				if v.Status != api.VerifyClean || !slices.Equal(v.Notes, c.want) {
					t.Errorf("the verdict is %s with the notes %q and the violations %v, want it clean with %q", v.Status, v.Notes, v.Violations, c.want)
				}
			})
		})
	}
}
