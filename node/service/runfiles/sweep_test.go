package runfiles_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/wait"
)

func (l *leader) expire() {
	l.cfg.Keep = -time.Hour
	l.restart()
}

func TestAFileExpiresOnceItsRunHasEnded(t *testing.T) {
	l := newLeader(t)
	l.wantAfterSweep(0)
	l.attach(l.start(eventlog.RunCreated{Run: "run_ended"}), "a", threeChunks())
	l.attach(l.start(eventlog.RunCreated{Run: "run_queued"}), "a", nil)
	l.apply("run_ended", &eventlog.Completed{})
	l.apply("run_queued", &eventlog.Interrupted{})
	l.wantAfterSweep(4)

	l.expire()
	l.wantAfterSweep(1)

	files := l.state.Run("run_ended").Live.Files
	listed, _ := l.keeper.Describe(wait.Context(t), files)
	_, err := l.keeper.Read(wait.Context(t), files[0], 0)
	if !listed[0].Gone || !api.Is(err, api.NotFound) {
		t.Errorf("got %+v and %v, want a file that is gone", listed, err)
	}
}

func TestACallerAndItsRerunKeepAFile(t *testing.T) {
	l := newLeader(t)
	l.start(eventlog.RunCreated{Run: "run_caller"})
	id := l.attach(l.start(eventlog.RunCreated{Run: "run_call", CalledBy: &eventlog.CalledBy{Run: "run_caller"}}), "a", nil)
	l.apply("run_call", &eventlog.Completed{})
	l.expire()
	l.wantAfterSweep(1)

	l.state = projection.NewState() // both runs are pruned
	rerun := l.start(eventlog.RunCreated{Run: "run_rerun", RetryOf: "run_caller", Work: "run_caller"})
	l.wantAfterSweep(1)
	l.send(rerun, wire.FileRequest{ID: id})

	l.apply("run_rerun", &eventlog.Completed{})
	l.wantAfterSweep(0)
}

// breakOffUpload leaves one chunk of an attempt that has ended.
func (l *leader) breakOffUpload() {
	l.send(l.start(eventlog.RunCreated{Run: "run_a"}), chunkOf("a", threeChunks(), 0))
	l.apply("run_a", &eventlog.Interrupted{})
}

func TestOnlyTheLeaderRemovesOrphans(t *testing.T) {
	l := newLeader(t)
	l.breakOffUpload()

	l.strongErr = api.Errorf(api.Unavailable, "", "another node leads")
	if err := l.keeper.Sweep(wait.Context(t)); err == nil || l.chunks() != 1 {
		t.Errorf("a replaced leader leaves %d chunks, want 1 and an error: %v", l.chunks(), err)
	}

	l.strongErr = nil
	l.wantAfterSweep(0)
}

func TestASweepSparesARetryThatBeginsMeanwhile(t *testing.T) {
	l := newLeader(t)
	l.breakOffUpload()

	l.afterRead = func() { l.attach(l.claim("run_a", 2), "a", threeChunks()) }
	l.wantAfterSweep(3)
}
