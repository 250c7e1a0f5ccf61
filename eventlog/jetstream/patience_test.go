package jetstream

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats-server/v2/server/ats"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/testing/natstest"
)

const (
	slowLinkBytesPerSecond = 100_000
	largeCommits           = 20
	largeCommitBytes       = 150_000 // 1.5 s on the slow link
)

// slowLink connects to a server, and limits how fast the client receives.
type slowLink struct {
	server   *server.Server
	received atomic.Int64
}

func (s *slowLink) InProcessConn() (net.Conn, error) {
	conn, err := s.server.InProcessConn()
	return slowConn{conn, s}, err
}

type slowConn struct {
	net.Conn
	link *slowLink
}

func (c slowConn) Read(buffer []byte) (int, error) {
	n, err := c.Conn.Read(buffer)
	c.link.received.Add(int64(n))
	time.Sleep(time.Duration(n) * time.Second / slowLinkBytesPerSecond)
	return n, err
}

// overSlowLink runs a test in simulated time, on a log that has the timers of a cluster. write stores a large commit.
// The link may carry twice the size of the commits, since Get encodes them in base64.
func overSlowLink(t *testing.T, test func(t *testing.T, l *Log, write func() (seq uint64))) {
	ats.Register() // keeps the server's global clock out of the bubble
	defer ats.Unregister()

	o := options(t.TempDir())
	o.SyncAlways = false
	o.WriteDeadline = time.Hour

	synctest.Test(t, func(t *testing.T) {
		link := &slowLink{server: natstest.Start(t, o)}
		writer := create(t, link.server, Config{})
		reader := open(t, link, Config{ReadTimeout: 5 * time.Second, Heartbeat: 250 * time.Millisecond, TailCheck: time.Second})
		reader.replicas = 3

		last := uint64(0)
		test(t, reader, func() uint64 {
			last = store(t, writer, "n1", last, fmt.Sprint(last), bytes.Repeat([]byte("x"), largeCommitBytes))
			return last
		})

		if got, stored := link.received.Load(), int64(largeCommits*largeCommitBytes); got > 2*stored {
			t.Errorf("the link has carried %d bytes for %d bytes of commits", got, stored)
		}
		natstest.Stop(link.server)
		time.Sleep(time.Second) // until the last Read has returned
	})
}

// The first read cannot know that the link is slow, so its copies may delay the next two.
func TestReadsOverASlowLinkDoNotStarveEachOther(t *testing.T) {
	overSlowLink(t, func(t *testing.T, l *Log, write func() uint64) {
		for read := range largeCommits {
			_, err := l.Get(t.Context(), write())
			if err != nil && read > 2 {
				t.Errorf("read %d: %v", read, err)
			}
		}
	})
}

func TestFollowOverASlowLinkKeepsItsConsumer(t *testing.T) {
	overSlowLink(t, func(t *testing.T, l *Log, write func() uint64) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()

		write()
		delivered := 0
		err := l.Follow(ctx, 1, func(eventlog.Message) error {
			delivered++
			if delivered == largeCommits {
				cancel()
			} else {
				write()
			}
			return nil
		})
		if delivered != largeCommits {
			t.Errorf("got %d of %d commits: %v", delivered, largeCommits, err)
		}
	})
}

// After a slow spell, the loss of a request or a server is noticed as quickly as before.
func TestPatienceEnds(t *testing.T) {
	for name, end := range map[string]func(*patience){
		"with time":        func(*patience) { time.Sleep(patienceKept) },
		"with an election": (*patience).forget,
	} {
		synctest.Test(t, func(t *testing.T) {
			var p patience
			p.raise(3 * time.Second)
			time.Sleep(time.Second)
			p.raise(time.Millisecond)
			if got := p.atLeast(askAgain); got != 3*time.Second {
				t.Errorf("a quick response has shortened the wait to %s", got)
			}

			end(&p)
			if got := p.atLeast(askAgain); got != askAgain {
				t.Errorf("%s, the wait is still %s", name, got)
			}
		})
	}
}
