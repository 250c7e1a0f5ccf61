package output

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/node/query"
)

// slowDisk has the stream store one message after the other, each in the time of an fsync. It loses those for which lose is true.
func (r *rig) slowDisk(fsync time.Duration, lose func(*nats.Msg) bool) (chunks *atomic.Int64) {
	cfg := r.stream.stream.CachedInfo().Config
	cfg.MaxAge = 0 // see refuseWrites
	cfg.Subjects = []string{"disk.belfry.logs.>"}
	cfg.SubjectTransform = &jetstream.SubjectTransformConfig{Source: "disk.belfry.logs.>", Destination: "belfry.logs.>"}
	_, err := r.js.UpdateStream(r.Context(), cfg)
	r.must(err)

	chunks = new(atomic.Int64)
	_, err = r.js.Conn().Subscribe("belfry.logs.>", func(m *nats.Msg) {
		if lose != nil && lose(m) {
			return
		}
		if !strings.Contains(m.Subject, ".checkpoint.") {
			chunks.Add(1)
		}

		select {
		case <-time.After(fsync):
			_ = r.js.Conn().PublishMsg(&nats.Msg{Subject: "disk." + m.Subject, Reply: m.Reply, Header: m.Header, Data: m.Data}) // the test may be over
		case <-r.Context().Done():
		}
	})
	r.must(err)
	synctest.Wait()
	return chunks
}

// burst ends so many runs of 5 KB at once. Each needs one chunk.
func (r *rig) burst(size int) (runs []*printing) {
	for range size {
		p := r.begin()
		p.print(5, 1000)
		r.finish(p, false)
		runs = append(runs, p)
	}
	return runs
}

// The backlog lasts more than a minute, and even a full window takes longer than the first timeout.
func TestASlowDiskGetsEachChunkOnce(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		chunks := r.slowDisk(500*time.Millisecond, nil)
		runs := r.burst(200)
		time.Sleep(3 * time.Minute)

		if got := chunks.Load(); got != 200 {
			r.Fatalf("got %d chunks, want 200", got)
		}
		for _, p := range runs {
			p.Incarnation = "" // only chunks
			r.wantAll(p, true)
		}
	})
}

func TestCheckpointsOvertakeABacklogOfChunks(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		r.slowDisk(100*time.Millisecond, nil)
		p := r.begin()
		r.burst(400)
		for range 30 {
			p.print(1, 5)
			time.Sleep(time.Second)
		}
		r.executorNC.Close()
		synctest.Wait()

		if at, _ := r.read(p, query.OutputPlace{}, p.lines); at.Line < p.lines-8 {
			r.Errorf("got %d of %d lines, of which one was printed each second", at.Line, p.lines)
		}
	})
}

// The attempt prints more than checkpoints take, so its chunks have to save the lines.
func TestARunningAttemptOvertakesABacklogOfChunks(t *testing.T) {
	for name, lines := range map[string]int{"the backlog begins as attempts end": 5, "the backlog begins while they run": 20} {
		t.Run(name, func(t *testing.T) {
			inRig(t, 1<<30, func(r *rig) {
				r.slowDisk(100*time.Millisecond, nil)
				p := r.begin()
				for range 300 {
					ended := r.begin()
					ended.print(lines, 1000)
					synctest.Wait()
					r.finish(ended, false)
				}

				const perSecond = 500
				for range 20 {
					p.print(perSecond, 40)
					time.Sleep(time.Second)
				}
				r.executorNC.Close()
				synctest.Wait()

				if at, _ := r.read(p, query.OutputPlace{}, p.lines); at.Line < p.lines-5*perSecond {
					r.Errorf("got %d of %d lines, of which %d were printed each second", at.Line, p.lines, perSecond)
				}
			})
		})
	}
}

func TestALostChunkIsSentAgainWhileOthersAreStored(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		var lost atomic.Bool
		r.slowDisk(100*time.Millisecond, func(*nats.Msg) bool { return !lost.Swap(true) })
		first := r.burst(200)[0]
		time.Sleep(10 * time.Second)

		first.Incarnation = "" // only chunks
		r.wantAll(first, true)
	})
}
