package membership

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// reading gives a node a release that writes oldLevel from its start, and reads up to a level.
func (s *setup) reading(level int, names ...string) {
	for _, name := range names {
		cfg := s.cfgs[name]
		cfg.Formats.Events = Level{Reads: level, Writes: oldLevel}
		s.cfgs[name] = cfg
	}
}

// restartReading restarts a node with a release that reads up to a level.
func (s *setup) restartReading(level int, name string) {
	s.t.Helper()
	s.kill(name)
	s.reading(level, name)
	s.start(name)
}

// waitLevel waits until all nodes that run name this level and these old members.
func (s *setup) waitLevel(want int, wantOld ...string) {
	s.t.Helper()
	wait.Until(s.t, fmt.Sprintf("the level is %d, and %v are old", want, wantOld), func() bool {
		return !slices.ContainsFunc(s.running(), func(c *Cluster) bool {
			level, old := c.EventLevel()
			return level != want || !slices.Equal(old, wantOld)
		})
	})
}

func wantTooOld(t *testing.T, err error) {
	t.Helper()
	if !errors.Is(err, ErrMixed) || errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "reads up to 34: start it with the newer release") {
		t.Fatalf("got error %v, want ErrMixed that says what to do", err)
	}
}

// Members upgrade and go back one by one. The level rises when all of them run the newer release. From then on the older
// one is refused.
func TestTheLevelOfEventsRisesWhenAllMembersReadIt(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSetup(t, 3)
	s.reading(oldLevel, "n1", "n2", "n3")
	s.start("n1", "n2", "n3")
	s.restartReading(newLevel, "n1")
	s.waitLevel(oldLevel, "n2", "n3")
	s.restartReading(newLevel, "n2")
	s.waitLevel(oldLevel, "n3")
	s.restartReading(oldLevel, "n1")
	s.waitLevel(oldLevel, "n1", "n3")
	s.restartReading(newLevel, "n1")

	s.kill("n1") // it is upgraded, and counts as old while it is down
	s.restartReading(newLevel, "n3")
	s.waitLevel(oldLevel, "n1")
	s.start("n1")
	s.waitLevel(newLevel)

	s.kill("n3")
	s.addNode("n4")
	s.reading(oldLevel, "n3", "n4")
	wantTooOld(t, CheckReleases(wait.Context(t), s.config("n4")))
	old, err := s.tryStart(s.config("n3")) // as if the level had risen after CheckReleases
	noError(t, err)
	wantTooOld(t, old.WaitLeader(wait.Context(t)))

	s.kill("n1", "n2", "n3")
	wantTooOld(t, CheckReleases(wait.Context(t), s.config("n3")))
	s.reading(newLevel, "n3")
	s.start("n2", "n3")
	s.waitLevel(newLevel)
}

// A member that is refused for its release may be elected before it learns that. It ends all the same.
func TestALeaderWithAnOlderReleaseEnds(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 1)
	s.reading(newLevel, "n1")
	s.start("n1")
	s.waitLevel(newLevel)
	s.kill("n1")
	s.reading(oldLevel, "n1")
	old, err := s.tryStart(s.config("n1"))
	noError(t, err)
	wantTooOld(t, old.WaitLeader(wait.Context(t)))
}

// If a member goes back while the level rises, Raft's log decides: only the first of both commands counts.
func TestAMemberGoesBackWhileTheLevelRises(t *testing.T) {
	upgraded := func() *State {
		return &State{Members: map[string]Member{"n1": {Name: "n1", Start: "first", Reads: newLevel}}}
	}
	back, raise := putMember{Member{Name: "n1", Start: "second", Reads: oldLevel}}, raiseEventLevel{newLevel}

	state := upgraded()
	noError(t, back.apply(state))
	if err := raise.apply(state); !errors.Is(err, ErrRefused) || state.EventLevel != 0 {
		t.Errorf("after a member went back, the level is %d (%v), want that it stays", state.EventLevel, err)
	}

	state = upgraded()
	noError(t, raise.apply(state))
	wantTooOld(t, back.apply(state))
	noError(t, raiseEventLevel{oldLevel}.apply(state))
	noError(t, putMember{Member{Name: "n1", HTTP: "moved"}}.apply(state))
	if state.EventLevel != newLevel || state.Members["n1"].Reads != newLevel {
		t.Errorf("the state is %+v, want that the level and that of n1 stay %d", state, newLevel)
	}
}
