package output

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/query"
)

// crash ends the executor after a checkpoint with so many attempts.
func (r *rig) crash(attempts int) (lost []*printing) {
	for range attempts {
		p := r.begin()
		p.print(3, 1000)
		lost = append(lost, p)
	}
	time.Sleep(time.Second)
	r.executorNC.Close()
	synctest.Wait()
	return lost
}

func TestTheLostAttemptsOfAnExecutorShareOneReadOfItsCheckpoints(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		lost := r.crash(50)
		before := r.js.Conn().Stats().InBytes
		for _, p := range lost {
			_, _, err := r.stream.ReadLive(r.Context(), p.Printed)
			r.must(err)
			r.wantAll(p, false)
		}

		if got, stored := r.js.Conn().Stats().InBytes-before, r.state().Bytes; got > 3*stored {
			r.Errorf("the node has received %d bytes for checkpoints of %d", got, stored)
		}
	})
}

func TestAPurgeByAnotherNodeRemovesCheckpointsThatWereRead(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		p := r.crash(1)[0]
		r.wantAll(p, false)

		r.must(r.stream.stream.Purge(r.Context()))
		if at, _ := r.read(p, query.OutputPlace{}, p.lines); at.Line != 0 {
			r.Errorf("got %d lines, want none", at.Line)
		}
	})
}

func TestAReadSeesACheckpointThatFollowsTheLastRead(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		p := r.begin()
		for want := 1; want <= 2; want++ {
			p.print(1, 5)
			time.Sleep(wire.CheckpointEvery + time.Second)
			if got, err := r.stream.readCheckpoints(r.Context(), p.Printed); len(got) != want {
				r.Fatalf("got %d checkpoints, want %d: %v", len(got), want, err)
			}
		}
	})
}

func TestTheCheckpointsOfABackupOutlastTheExecutorThatSurvivesItsRestore(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		p := r.begin()
		p.print(3, 10)
		time.Sleep(time.Minute)

		r.log = "restored"
		r.introduce()
		synctest.Wait()
		r.wantAll(p, false)

		later := r.begin()
		for range 180 { // both generations are replaced
			later.print(1, 5)
			time.Sleep(time.Second)
		}
		r.finish(later, false)
		r.must(r.executor.Stop(r.Context()))
		synctest.Wait()
		r.wantAll(p, false)
	})
}
