package scheduler_test

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

// player lets fake executors play functions with steps. Their code is a script, with a step in each line:
//
//	valstorm.step NAME [DURATION]         does a step, which takes that long
//	valstorm.step NAME raises [TIMES]     one that fails always, or that often
//	valstorm.sleep DURATION
//	valstorm.wait_for SIGNAL
//	valstorm.call_each FUNCTION COUNT [spills]
//	return BYTES
//
// Any other line is a duration of work outside of steps.
type player struct {
	h *harness

	mu        sync.Mutex
	began     []string  // the steps, as "NAME vVERSION"
	lostUntil time.Time // answers are lost until then
	number    uint64    // of the last question
	answers   map[uint64]chan wire.CallbackResult
}

// withPlayer runs a test with a single node and the executor "local".
func withPlayer(t *testing.T, test func(*harness, *player, *executor)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.boot()
		defer func() { h.Stop() }()
		p := newPlayer(h)
		test(h, p, p.start("local", "i1"))
		h.judge()
	})
}

func newPlayer(h *harness) *player {
	return &player{h: h, answers: map[uint64]chan wire.CallbackResult{}}
}

// start starts an executor that plays steps, until the test ends.
func (p *player) start(name, incarnation string, changes ...func(*executor)) *executor {
	e := p.h.startExecutor(name, incarnation, 50, nil, append([]func(*executor){func(e *executor) {
		e.run = func(r wire.Run) (wire.Outcome, time.Duration) { return p.play(e, r), time.Nanosecond } // so that a killed one reports nothing
		e.subscribe(wire.DefaultPrefix.ExecSubject(name, wire.VerbScheduled), p.answered)
	}}, changes...)...)
	p.h.t.Cleanup(e.kill)
	return e
}

// play passes the stored steps, and plays the others until the attempt ends.
func (p *player) play(e *executor, r wire.Run) wire.Outcome {
	e.mu.Lock()
	withCode := slices.IndexFunc(e.received, func(m wire.Run) bool { return m.Function == r.Function && m.Version == r.Version && m.Code != "" })
	script := strings.Split(e.received[withCode].Code, "\n")
	e.mu.Unlock()
	output := []wire.LogLine{{Time: time.Now(), Stream: "stdout", Text: strings.Repeat("x", 3000)}}
	for n := len(r.Steps); n < len(script); n++ {
		word := append(strings.Fields(script[n]), "", "", "")
		wait := &wire.Wait{Name: fmt.Sprint("wait ", n+1), Kind: strings.TrimPrefix(word[0], "valstorm.")}
		switch wait.Kind {
		case "step":
			if failed := p.step(e, r, wire.Step{Number: n + 1, Name: word[1], Started: time.Now(), Logs: output}, word[2], word[3]); failed != nil {
				failed.Logs = output
				return *failed
			}
			continue
		case "sleep":
			wait.After = word[1]
		case "wait_for":
			wait.Signals = word[1:2]
		case "call_each":
			count, _ := strconv.Atoi(word[2])
			wait.Function, wait.Calls = word[1], make([]wire.Call, count)
			wait.Spills = word[3] == "spills"
		case "return":
			size, _ := strconv.Atoi(word[1])
			return wire.Outcome{Kind: wire.Completed, Result: request(strings.Repeat("r", size))}
		default:
			e.pause(word[0])
			continue
		}
		return wire.Outcome{Kind: wire.Waiting, Wait: wait, Logs: output}
	}
	return wire.Outcome{Kind: wire.Completed, Result: jsontext.Value(`"done"`)}
}

// pause returns false if the executor was killed meanwhile.
func (e *executor) pause(duration string) bool {
	takes, _ := time.ParseDuration(duration)
	select {
	case <-e.quit:
		return false
	case <-time.After(takes):
		return true
	}
}

// step does a step, and repeats its question until the leader answers. It returns an outcome if the attempt ends.
func (p *player) step(e *executor, r wire.Run, step wire.Step, how, times string) *wire.Outcome {
	p.mu.Lock()
	p.number++
	number, answer, entry := p.number, make(chan wire.CallbackResult, 100), fmt.Sprint(step.Name, " v", r.Version)
	p.answers[number], p.began = answer, append(p.began, entry)
	tries := len(slices.DeleteFunc(slices.Clone(p.began), func(other string) bool { return other != entry }))
	p.mu.Unlock()
	failed := &wire.Outcome{Kind: wire.Failed, Error: &wire.Error{Type: "ValueError", Message: "no"}, Steps: []wire.Step{step}}
	if most, err := strconv.Atoi(times); how == "raises" && (err != nil || tries <= most) || !e.pause(how) {
		return failed
	}
	step.Result = request(strings.Repeat("r", 4000))
	body := request(wire.CallbackRequest{Stream: r.Stream, Incarnation: r.Incarnation, Partition: r.Partition, Run: r.Run, Attempt: r.Attempt, Number: number, Step: &step})
	for {
		_ = e.bus.Publish(wire.DefaultPrefix.ScheduleSubject(e.name, r.Partition), body)
		select {
		case a := <-answer:
			if a.Error == nil {
				return nil
			}
			return failed
		case <-e.quit:
			return failed
		case <-time.After(time.Second):
		}
	}
}

func (p *player) answered(body []byte) {
	var m wire.CallbackReply
	_ = json.Unmarshal(body, &m)
	p.mu.Lock()
	defer p.mu.Unlock()
	if answer := p.answers[m.Number]; answer != nil && time.Now().After(p.lostUntil) {
		answer <- m.Answer
	}
}

// wantBegan checks which steps have begun so far, and in which version.
func (p *player) wantBegan(want string) {
	p.h.t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if got := strings.Join(p.began, ", "); got != want {
		p.h.t.Errorf("these steps have begun: %q, want %q", got, want)
	}
}

// begin creates the function f with a script, and the item one that runs it at once.
func (h *harness) begin(script string, change ...func(*api.ItemInput)) {
	h.t.Helper()
	h.createFunction("f", script)
	h.do(h.newItem("one", "f", 0, change...))
}

func (h *harness) signal(item, name string) {
	h.t.Helper()
	c, err := command.NewSignalRun(h.by("admin"), api.Signal{ID: eventlog.PrefixItem + item, Name: name})
	if err != nil {
		h.t.Fatal(err)
	}
	h.do(c)
}

// after lets time pass, and checks the status and the steps of the item one: "STATUS: STEP STATUS, …".
func (h *harness) after(pause time.Duration, want string) {
	h.t.Helper()
	time.Sleep(pause)
	synctest.Wait()
	job := h.job(eventlog.PrefixItem + "one")
	var ended []projection.Step
	err := h.Read(h.t.Context(), func(s *projection.State) { ended = s.Steps(job) })
	var steps []string
	for _, step := range record.Steps(job, ended) {
		steps = append(steps, fmt.Sprint(step.Name, " ", step.Status))
	}
	if got := strings.TrimSpace(fmt.Sprint(job.Status, ": ", strings.Join(steps, ", "))); got != want || err != nil {
		h.t.Fatalf("after %v the run is %q, want %q; error %v", pause, got, want, err)
	}
}

// calls counts the runs that others have called, by status.
func (h *harness) calls() string {
	h.t.Helper()
	synctest.Wait()
	counts := map[string]int{}
	count := func(v *projection.Snapshot) error {
		for run := range v.Scan(projection.Range{Order: projection.RunsByStart}) {
			if run.Caller != "" {
				counts[run.Status.String()]++
			}
		}
		return nil
	}
	if err := h.Query(h.t.Context(), count); err != nil {
		h.t.Fatal(err)
	}
	return fmt.Sprint(counts)
}
