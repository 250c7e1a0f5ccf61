package property

import (
	"cmp"
	"encoding/json/jsontext"
	"flag"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// Random sequences of commands keep all promises that doc.go lists.
func TestRandomCommands(t *testing.T) {
	noFiles(t)
	rapid.Check(t, sequence(product()))
}

// noFiles keeps rapid from writing files for failures, since the message has the seed.
func noFiles(t *testing.T) {
	if err := flag.Set("rapid.nofailfile", "true"); err != nil {
		t.Fatal(err)
	}
}

// sequence returns the property that rapid tests: a random sequence of steps, then the checks of end.
func sequence(r rules) func(*rapid.T) {
	return func(t *rapid.T) {
		start := rapid.SampledFrom([]eventlog.Time{
			1_800_000_000_000, 1_835_395_199_000, 1_798_761_599_999, 1_806_193_800_000, 1_824_939_000_000, // the last two before a change of clocks
		}).Draw(t, "start")
		w := newWorld(t, start, r)
		furnish(t, w)
		p := &play{w: w}
		t.Repeat(map[string]func(*rapid.T){
			"change":     func(t *rapid.T) { p.do(t, draws{t, w}.change()) },
			"item":       func(t *rapid.T) { p.do(t, draws{t, w}.changeItem()) },
			"calendar":   func(t *rapid.T) { p.do(t, draws{t, w}.changeCalendar()) },
			"limit":      func(t *rapid.T) { p.do(t, draws{t, w}.changeLimit()) },
			"trigger":    func(t *rapid.T) { p.do(t, draws{t, w}.changeTrigger()) },
			"call":       func(t *rapid.T) { p.do(t, draws{t, w}.call()) },
			"repeat":     func(t *rapid.T) { p.do(t, draws{t, w}.repeat()) },
			"claim":      func(t *rapid.T) { p.do(t, draws{t, w}.claim()) },
			"finish":     p.finish,
			"due":        p.due,
			"expire":     p.expire,
			"again":      p.again,
			"redeploy":   p.redeploy,
			"clock":      func(t *rapid.T) { draws{t, w}.clock() },
			"commit":     p.commit,
			"elect":      p.elect,
			"save":       p.save,
			"save again": p.save,
		})
		must(t, p.end(t))
	}
}

func must(t *rapid.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// furnish creates the records that most commands refer to.
func furnish(t *rapid.T, w *world) {
	by := command.By{User: "admin", Now: w.now, CauseIndex: -1, Zones: w.rules.zones}
	for _, build := range []makeCommand{
		func() (command.Command, error) {
			return made(command.NewCreate(by, eventlog.EntityFunction, request(api.FunctionInput{ID: "fun_0000000000000001", Name: new("a"), Code: new("c")}), ""))
		},
		func() (command.Command, error) {
			return made(command.NewCreate(by, eventlog.EntityUser, request(api.UserInput{ID: "ann"}), ""))
		},
		func() (command.Command, error) {
			in := api.TriggerInput{ID: "sts_0000000000000001", Name: new("t"), CronSchedule: new("*/5 * * * *"), Function: &api.RefInput{IDOrName: "a"}}
			return made(command.NewCreate(by, eventlog.EntityTrigger, request(in), ""))
		},
	} {
		_, err := w.do(build)
		must(t, err)
		must(t, w.storeAll())
	}
}

// play is a sequence of commands in a world.
type play struct {
	w    *world
	last makeCommand // the last command that stored something; nil if it was repeated
}

// do carries out a command.
func (p *play) do(t *rapid.T, build makeCommand) decision {
	d, err := p.w.do(build)
	must(t, err)
	if len(d.events) > 0 {
		p.last = build
	}
	return d
}

// redeploy deletes a record, if that is allowed, and creates it with the same id. Both may be in one commit.
func (p *play) redeploy(t *rapid.T) {
	h := draws{t, p.w}
	by := command.By{User: "admin", Now: p.w.now, CauseIndex: -1, Zones: p.w.rules.zones}
	type record struct {
		entity eventlog.Entity
		id, in string
	}
	r := one(h, "record",
		record{eventlog.EntityTrigger, "sts_0000000000000001", `{"name":"t","cron_schedule":"@every 7s","function":"a"}`},
		record{eventlog.EntityUser, "ann", `{"id":"ann"}`},
		record{eventlog.EntityFunction, "fun_0000000000000002", `{"name":"b","code":"c"}`})
	p.do(t, func() (command.Command, error) { return command.Delete{Entity: r.entity, By: by, ID: r.id}, nil })
	if rapid.Bool().Draw(t, "it is stored first") {
		must(t, p.w.storeAll())
	}
	p.do(t, func() (command.Command, error) {
		return made(command.NewCreate(by, r.entity, jsontext.Value(r.in), r.id))
	})
}

// finish reports the end of an attempt. The report counts once, if it is of the open attempt, its executor and its
// incarnation. Any other report changes nothing.
func (p *play) finish(t *rapid.T) {
	build, counts := draws{t, p.w}.finish()
	if d := p.do(t, build); counts != (len(d.events) == 1) || d.refused != nil {
		t.Fatalf("a report that counts: %t; got %d events, refused: %v", counts, len(d.events), d.refused)
	}
}

// due takes an occurrence and a job from the due index, and decides the one and claims the other. Both must succeed, and
// the occurrence must no longer be due, unless the trigger decides one thing at a time.
func (p *play) due(t *rapid.T) {
	s, h := p.w.leader.state, draws{t, p.w}
	if trigger := s.TakeOccurrence(p.w.now); trigger != nil {
		id := trigger.ID
		p.checkTaken(t, id, trigger.Wakes())
		inSteps := trigger.CatchUp == eventlog.CatchUpAll || !bool(trigger.Active) || s.Waits(trigger)
		d := p.do(t, h.fire(id))
		if after := s.Trigger(id); len(d.events) == 0 || !inSteps && after.NextRun != 0 && after.NextRun <= p.w.now {
			t.Fatalf("the occurrence of %s that is due at %v led to %d events, and the next one is at %v", id, p.w.now, len(d.events), after.NextRun)
		}
	}
	loadDue(s, p.w.now)
	if item := s.TakeDue(p.w.now); item != nil {
		id := item.ID
		group, admitted := p.w.admits(id)
		if !admitted {
			s.PutBack(item)
			return
		}
		p.checkTaken(t, id, item.At)
		if d := p.do(t, h.claimOf(id, group)); len(d.events) == 0 {
			t.Fatalf("%s is due at %v, but cannot be claimed", id, p.w.now)
		}
	}
}

// expire cancels the jobs that have not begun in time. Each that the index returns must have expired.
func (p *play) expire(t *rapid.T) {
	s := p.w.leader.state
	loadDue(s, p.w.now)
	for id := s.TakeExpired(p.w.now); id != ""; id = s.TakeExpired(p.w.now) {
		c := command.ExpireJob{By: command.BySystem(p.w.now), ID: id}
		if d := p.do(t, func() (command.Command, error) { return c, nil }); len(d.events) == 0 {
			t.Fatalf("%s has expired at %v, but cannot be canceled", id, p.w.now)
		}
	}
}

// checkTaken checks that a record from the due index is due.
func (p *play) checkTaken(t *rapid.T, id string, at eventlog.Time) {
	p.w.leader.taken[id] = true
	if at > p.w.now {
		t.Fatalf("the due index returned %s at %v, but its time is %v", id, p.w.now, at)
	}
}

// elect lets one of the nodes lead from here on, which may be the leader itself.
func (p *play) elect(t *rapid.T) {
	must(t, p.w.elect(rapid.SampledFrom([]string{"ada", "bob"}).Draw(t, "leader")))
	p.last = nil // it may be lost
}

// again repeats the last command. It must store nothing. A repeated create must say that its id is taken.
func (p *play) again(t *rapid.T) {
	if p.last == nil {
		t.Skip("no command has stored anything since the last repetition")
	}
	c, _ := p.last()
	if _, byHand := c.(command.RunTrigger); byHand {
		t.Skip("each run by hand is a new run")
	}
	if fire, ok := c.(command.FireTrigger); !ok || !decidesInParts(p.w.leader.state.Trigger(fire.ID)) {
		p.repeat(t, c)
	}
	p.last = nil
}

// decidesInParts says that a further decision may rightly store more: it takes one occurrence of catch_up all or of a
// backfill, or those that follow the end of a pause.
func decidesInParts(t *projection.Trigger) bool {
	return t != nil && (t.CatchUp == eventlog.CatchUpAll || t.Backfill.UnderWay() || t.ModifiedBy == eventlog.System)
}

func (p *play) repeat(t *rapid.T, c command.Command) {
	d, err := p.w.do(p.last)
	must(t, err)
	if len(d.events) > 0 {
		t.Fatalf("%T is carried out a second time: %+v", c, d.events[0])
	}
	if !strings.HasPrefix(fmt.Sprintf("%T", c), "command.Create") {
		return
	}
	if !api.Is(d.refused, api.AlreadyExists) && !api.Is(d.refused, api.UnknownUser) && !api.Is(d.refused, api.Forbidden) {
		t.Fatalf("the repeated %T was answered with %v, want that the id is taken", c, d.refused)
	}
	if _, id := c.Target(); api.AsError(d.refused).Entity != "" && api.AsError(d.refused).Entity != id {
		t.Fatalf("the repeated create of %s was refused because of %s", id, api.AsError(d.refused).Entity)
	}
}

// commit closes an open commit, stores commits, or delivers them to the follower.
func (p *play) commit(t *rapid.T) {
	switch rapid.IntRange(0, 3).Draw(t, "what") {
	case 0:
		p.w.leader.open = nil
	case 1:
		for range rapid.IntRange(1, 3).Draw(t, "commits") {
			p.w.store()
		}
	case 2:
		must(t, p.w.follow(rapid.IntRange(int(p.w.follower.state.Seq()), len(p.w.log)).Draw(t, "up to")))
	case 3:
		must(t, p.w.storeAll())
	}
}

// save takes a step with the store of the leader or of the follower.
func (p *play) save(t *rapid.T) {
	w, f := p.w, p.w.follower
	if rapid.Bool().Draw(t, "the follower") {
		must(t, w.follow(len(w.log)))
		f.step(t, w.now, func() { f.checkpoint(f.state.Seq(), f.state.LastCommit) })
		return
	}
	for stores := rapid.Bool().Draw(t, "the commits are stored first"); stores; {
		stores = w.store()
	}
	w.leader.step(t, w.now, w.cut)
}

// end checks that the judge accepts the log, and that all states agree with it.
func (p *play) end(t *rapid.T) error {
	w := p.w
	if err := w.storeAll(); err != nil {
		return err
	}
	verdict := judge(w.log)
	verdict.Owned(w.leader.name)
	if err := violation(verdict); err != nil {
		return err
	}
	full, err := fold(w.log, w.rules)
	if err != nil {
		return err
	}
	if err := w.checkState(t, w.leader.stored, full, verdict, w.leader.taken); err != nil {
		return fmt.Errorf("P1: the leader: %w", err)
	}
	if err := sameAnswers(answers(w.leader.twin, w.names, w.now), answers(full, w.names, w.now)); err != nil {
		return fmt.Errorf("P1: the leader's twin: %w", err)
	}
	if err := sameAnswers(answers(w.follower.state, w.names, w.now), answers(full, w.names, w.now)); err != nil {
		return fmt.Errorf("P1: the follower: %w", err)
	}
	if err := cmp.Or(w.follower.reopen(), w.follow(len(w.log))); err != nil {
		return fmt.Errorf("P2: store + tail: %w", err)
	}
	if err := w.checkState(t, w.follower, full, verdict, nil); err != nil {
		return fmt.Errorf("P2: store + tail: %w", err)
	}
	return nil
}

// checkState checks that a state agrees with the fold of the log, with the judge, and with the log itself. Records in taken
// are not in its due index.
func (w *world) checkState(t *rapid.T, s *stored, full *projection.State, verdict *check.Verdict, taken map[string]bool) error {
	if err := sameAnswers(answers(s.state, w.names, w.now), answers(full, w.names, w.now)); err != nil {
		return err
	}
	jobs := w.names.records(s.state)
	return cmp.Or(sameCounts(s.state, jobs, verdict), readBack(jobs, w.log), sameStore(t, s, full, w.names, w.log), checkDueIndex(s.state, jobs, taken))
}
