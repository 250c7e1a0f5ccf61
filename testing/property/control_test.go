package property

import (
	"bytes"
	"flag"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/setting"
)

// control is a negative control: a fault in the rules, and the errors by which the checks may find it.
type control struct {
	plant  func(*rules)
	errors []string // one of them must be reported
}

// The checks find each planted fault.
func TestAPlantedFaultIsFound(t *testing.T) {
	setting.Long(t)
	noFiles(t)
	setFlag(t, "rapid.shrinktime", "0s") // no need to reduce the failing sequence
	setFlag(t, "rapid.checks", "2000")
	setFlag(t, "rapid.seed", "1") // another seed may find the same fault by an error that is not listed
	for name, c := range controls() {
		t.Run(name, func(t *testing.T) { c.check(t, sequence) })
	}
}

// The checks of TestRandomEvents find each fault of a store. The letters begin the keys of one kind of rows.
func TestAFaultOfTheStoreIsFound(t *testing.T) {
	noFiles(t)
	setFlag(t, "rapid.shrinktime", "0s")
	setFlag(t, "rapid.checks", "2000")
	setFlag(t, "rapid.seed", "1")
	for name, c := range map[string]control{
		"lost steps":                {loseRows("s"), []string{"about steps"}},
		"lost keys":                 {loseRows("f"), []string{"about key", "the hash of the state"}},
		"lost requests":             {loseRows("q"), []string{"about request"}},
		"lost open runs":            {loseRows("O"), []string{"about open", "about orphans"}},
		"lost due times":            {loseRows("d"), []string{"the due jobs are", "the due index returned"}},
		"lost retries":              {loseRows("w"), []string{"about retries"}},
		"lost gates":                {loseRows("g"), []string{"about gate", "the hash of the state"}},
		"lost moves":                {loseRows("v"), []string{"the items that have moved"}},
		"lost counts":               {loseRows("N"), []string{"the counts are", "about open jobs", "about rule"}},
		"a lost index of keys":      {loseRows("k"), []string{"the keys that begin with"}},
		"a lost list of due times":  {loseRows("ld"), []string{"the list "}},
		"a lost list of calls":      {loseRows("lrc"), []string{"the list "}},
		"lost lists of rules' jobs": {loseRows("lcr"), []string{"about rule", "the list "}},
	} {
		t.Run(name, func(t *testing.T) { c.check(t, eventSequence) })
	}
}

// check plants the fault, and lets a property find it.
func (c control) check(t *testing.T, property func(rules) func(*rapid.T)) {
	r := product()
	c.plant(&r)
	message := failure(t.Name(), property(r))
	if !slices.ContainsFunc(c.errors, func(text string) bool { return strings.Contains(message, text) }) {
		t.Errorf("got the failure %q, want one of %q", message, c.errors)
	}
}

// withoutRows reads a store as if it had lost the rows whose keys have a prefix.
type withoutRows struct {
	projection.Reader
	prefix []byte
}

func loseRows(prefix string) func(*rules) {
	return func(r *rules) {
		r.rows = func(all projection.Reader) projection.Reader { return withoutRows{all, []byte(prefix)} }
	}
}

func (r withoutRows) Get(key []byte) ([]byte, error) {
	if bytes.HasPrefix(key, r.prefix) {
		return nil, nil
	}
	return r.Reader.Get(key)
}

func (r withoutRows) Range(from, to []byte, descending bool) (projection.Iterator, error) {
	if bytes.HasPrefix(from, r.prefix) {
		to = from
	}
	return r.Reader.Range(from, to, descending)
}

func controls() map[string]control {
	decide := product().decide
	return map[string]control{
		"a fold that forgets an event": {func(r *rules) {
			evolve := r.evolve
			r.evolve = func(s *projection.State, e *eventlog.Event, at projection.At) {
				if _, paused := e.Data.(*eventlog.TriggerPaused); !paused {
					evolve(s, e, at)
				}
			}
		}, foldErrors()},
		"a fold that forgets a field": {func(r *rules) {
			evolve := r.evolve
			r.evolve = func(s *projection.State, e *eventlog.Event, at projection.At) {
				if d, called := e.Data.(*eventlog.RunCreated); called {
					data, changed := *d, *e
					data.Data, changed.Data = nil, &data
					e = &changed
				}
				evolve(s, e, at)
			}
		}, foldErrors()},
		"a fold that forgets a claim": {func(r *rules) {
			r.evolve = func(s *projection.State, e *eventlog.Event, at projection.At) {
				if _, claimed := e.Data.(*eventlog.Claimed); !claimed {
					s.Evolve(e, at)
				}
			}
		}, foldErrors()},
		"a fold of other events than the log has": {func(r *rules) {
			r.evolve = func(s *projection.State, e *eventlog.Event, at projection.At) {
				late := *e
				late.Time++
				s.Evolve(&late, at)
			}
		}, foldErrors()},
		"a store that loses the jobs":            {loseRows("j"), []string{"P1: ", "P2: ", "the decision is", "the auditor rejects an event"}},
		"a skipped revision":                     {skipRevision(decide, false), []string{"the auditor rejects an event"}},
		"a skipped revision without the auditor": {skipRevision(decide, true), []string{"L6 does not hold"}},
		"a command that is carried out twice": {func(r *rules) {
			r.silent = true
			r.decide = func(s *projection.State, c command.Command) ([]eventlog.Event, error) {
				events, err := decide(s, c)
				if _, claim := c.(command.ClaimJob); claim && len(events) == 1 {
					again := events[0]
					again.Revision++
					events = append(events, again)
				}
				return events, err
			}
		}, []string{"C1 does not hold"}},
		"a claim before its time": {changeEvents(decide, func(c command.Command, events []eventlog.Event) {
			if _, claim := c.(command.ClaimJob); claim && len(events) > 0 {
				events[0].Time -= 3_600_000
			}
		}, false), []string{"C3: it is claimed before its time"}},
		"a report that counts for any attempt": {func(r *rules) {
			r.decide = func(s *projection.State, c command.Command) ([]eventlog.Event, error) {
				f, finish := c.(command.FinishAttempt)
				if i := s.Job(f.ID); finish && i != nil && i.Live != nil && i.Live.Run != nil {
					f.Attempt = i.Live.Run.Attempt
					c = f
				}
				return decide(s, c)
			}
		}, []string{"a report that counts: false"}},
		"a new life that forgets the former one": {changeEvents(decide, func(c command.Command, events []eventlog.Event) {
			if _, creates := c.(command.Create); creates && len(events) > 0 {
				events[0].Revision, events[0].Former = 1, 0
			}
		}, false), []string{"L6: it has revision 1 after"}},
		"a refused command that stores something": {func(r *rules) {
			r.decide = func(s *projection.State, c command.Command) ([]eventlog.Event, error) {
				events, err := decide(s, c)
				if len(events) > 0 {
					err = api.Errorf(api.Conflict, "", "the command is refused and stored")
				}
				return events, err
			}
		}, []string{"the command is refused ("}},
		"a decision that is different each time": {func(r *rules) {
			n := 0
			r.decide = func(s *projection.State, c command.Command) ([]eventlog.Event, error) {
				events, err := decide(s, c)
				events = slices.Clone(events)
				if n++; len(events) > 0 && n%2 == 0 {
					events[0].Time++
				}
				return events, err
			}
		}, []string{"the decision is"}},
		"a panic": {changeCommand(decide, func(c command.Command) command.Command {
			if f, ok := c.(command.FinishAttempt); ok && f.Attempt != 1 {
				panic(fmt.Sprint("there is no attempt ", f.Attempt))
			}
			return c
		}), []string{"there is no attempt"}},
	}
}

// changeEvents changes the events of every decision. With silent, only the judge can find that.
func changeEvents(decide decideFunc, change func(command.Command, []eventlog.Event), silent bool) func(*rules) {
	return func(r *rules) {
		r.silent = silent
		r.decide = func(s *projection.State, c command.Command) ([]eventlog.Event, error) {
			events, err := decide(s, c)
			change(c, events)
			return events, err
		}
	}
}

// foldErrors returns the errors that report a state which is not the fold of the log.
func foldErrors() []string {
	return []string{"P1: ", "the auditor rejects an event", "is remembered in the commits", "is carried out a second time", "is due at", "a report that counts", "C4 does not hold"}
}

// skipRevision skips a revision of each changed record.
func skipRevision(decide decideFunc, silent bool) func(*rules) {
	return changeEvents(decide, func(_ command.Command, events []eventlog.Event) {
		if len(events) > 0 && events[0].Revision > 1 {
			events[0].Revision++
		}
	}, silent)
}

// changeCommand decides another command than the given one.
func changeCommand(decide decideFunc, change func(command.Command) command.Command) func(*rules) {
	return func(r *rules) {
		r.decide = func(s *projection.State, c command.Command) ([]eventlog.Event, error) {
			return decide(s, change(c))
		}
	}
}

// setFlag sets a flag of rapid until the test ends.
func setFlag(t *testing.T, name, value string) {
	before := flag.Lookup(name).Value.String()
	if err := flag.Set(name, value); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := flag.Set(name, before); err != nil {
			t.Error(err)
		}
	})
}

// failure returns the message with which a property fails, and "" if it passes.
func failure(name string, property func(*rapid.T)) string {
	r := &recorder{name: name}
	done := make(chan struct{})
	go func() {
		defer close(done)
		rapid.Check(r, property)
	}()
	<-done
	return r.message.String()
}

// recorder is a rapid.TB that records failures instead of failing the test.
type recorder struct {
	name    string
	failed  bool
	message strings.Builder
}

func (r *recorder) Errorf(format string, args ...any) {
	r.failed = true
	fmt.Fprintf(&r.message, format+"\n", args...)
}

func (r *recorder) Error(args ...any) { r.Errorf("%s", fmt.Sprint(args...)) }

func (r *recorder) Fatalf(format string, args ...any) {
	r.Errorf(format, args...)
	runtime.Goexit()
}

func (r *recorder) Fatal(args ...any) { r.Fatalf("%s", fmt.Sprint(args...)) }

func (r *recorder) Fail() { r.failed = true }

func (r *recorder) FailNow() {
	r.failed = true
	runtime.Goexit()
}

func (r *recorder) Failed() bool { return r.failed }

func (r *recorder) Name() string { return r.name }

func (r *recorder) Helper() {}

func (r *recorder) Log(...any) {}

func (r *recorder) Logf(string, ...any) {}

func (r *recorder) Skip(...any) { runtime.Goexit() }

func (r *recorder) Skipf(string, ...any) { runtime.Goexit() }

func (r *recorder) SkipNow() { runtime.Goexit() }
