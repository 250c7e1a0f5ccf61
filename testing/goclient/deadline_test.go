package goclient

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/natstest"
)

// lateServer is a NATS server that starts later, or is slow.
type lateServer struct {
	nats   *server.Server
	starts time.Time
	delay  time.Duration // before its first word on a connection
	// stopped is closed at the end of the test.
	stopped <-chan struct{}
}

func (s lateServer) InProcessConn() (net.Conn, error) {
	if time.Now().Before(s.starts) {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: errors.New("connection refused")}
	}
	near, far := net.Pipe()
	r, w := io.Pipe()
	go func() { // reads at once, as the kernel does
		_, err := io.Copy(w, far)
		_ = w.CloseWithError(err)
	}()
	go func() {
		defer far.Close()
		select {
		case <-time.After(s.delay):
		case <-s.stopped:
			return
		}
		upstream, err := s.nats.InProcessConn()
		if err != nil {
			return
		}
		defer upstream.Close()
		go func() { _, _ = io.Copy(upstream, r); _ = upstream.Close() }()
		_, _ = io.Copy(far, upstream)
	}()
	return near, nil
}

// late returns a server for the current bubble.
func late(t *testing.T, starts, delay time.Duration) nats.Option {
	return nats.InProcessServer(lateServer{natstest.Start(t, server.Options{DontListen: true}), time.Now().Add(starts), delay, t.Context().Done()})
}

func TestConnectWaitsUntilTheDeadline(t *testing.T) {
	const never = time.Hour
	for name, test := range map[string]struct {
		starts, delay time.Duration
		deadline      time.Duration // 0 for none
		ok            bool
		least, most   time.Duration
	}{
		"a server starts after 20 s":               {starts: 20 * time.Second, deadline: 30 * time.Second, ok: true, least: 20 * time.Second, most: 23 * time.Second},
		"a server answers after 6 s":               {delay: 6 * time.Second, deadline: 10 * time.Second, ok: true, least: 6 * time.Second, most: 9 * time.Second},
		"no server starts":                         {starts: never, deadline: 30 * time.Second, least: 30 * time.Second, most: 30 * time.Second},
		"no server answers":                        {delay: never, deadline: 30 * time.Second, least: 30 * time.Second, most: 30 * time.Second},
		"no deadline, and no server runs":          {starts: never},
		"no deadline, and a server hangs":          {delay: never, least: 2 * time.Second, most: 2 * time.Second},
		"no deadline, and a server takes a second": {delay: time.Second, ok: true, least: time.Second, most: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx := t.Context()
				if test.deadline > 0 {
					within, cancel := context.WithTimeout(ctx, test.deadline)
					defer cancel()
					ctx = within
				}
				begun := time.Now()
				c, err := client.Connect(ctx, client.Config{Options: []nats.Option{late(t, test.starts, test.delay)}})
				if took := time.Since(begun); took < test.least || took > test.most {
					t.Errorf("it took %v, want %v to %v", took, test.least, test.most)
				}
				if test.ok {
					if err != nil {
						t.Fatal(err)
					}
					c.Close()
				} else if got := refusal(t, err); got.Code != api.Unavailable {
					t.Errorf("error %+v, want %s", got, api.Unavailable)
				}
			})
		})
	}
}

func TestConnectStopsWhenItsContextIsCanceled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		within, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		ctx, cancel := context.WithCancelCause(within)
		cause := errors.New("the program ends")
		time.AfterFunc(time.Second, func() { cancel(cause) })
		begun := time.Now()
		_, err := client.Connect(ctx, client.Config{Options: []nats.Option{late(t, 0, time.Hour)}})
		if took := time.Since(begun); !errors.Is(err, cause) || took != time.Second {
			t.Errorf("%v after %v, want the cause after 1s", err, took)
		}
	})
}

func TestARequestIsRepeatedUntilTheDeadline(t *testing.T) {
	var recovers atomic.Int64 // in nanoseconds
	inBubble(t, func(int, *nats.Msg) *nats.Msg {
		if time.Now().UnixNano() < recovers.Load() {
			return failure("unavailable", "503", `{"error":{"code":"unavailable","message":"no leader"}}`)
		}
		return success(`{"id":"sci_1"}`)
	}, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		recovers.Store(time.Now().Add(30 * time.Second).UnixNano())
		if _, err := c.Items().Create(ctx, api.ItemInput{}); err != nil {
			t.Errorf("a request fails with %v while Belfry recovers, half a minute before the deadline", err)
		}
		recovers.Store(time.Now().Add(time.Hour).UnixNano())
		_, err := c.Items().Create(ctx, api.ItemInput{})
		if got := refusal(t, err); got.Code != api.Unavailable || ctx.Err() == nil {
			t.Errorf("error %+v, want %s at the deadline", got, api.Unavailable)
		}
	})
}

// After ten minutes, Belfry does not know the request id any more, and would carry out the write again.
func TestAWriteIsNotRepeatedWhenBelfryMayHaveForgottenIt(t *testing.T) {
	var last atomic.Int64 // in nanoseconds
	inBubble(t, func(int, *nats.Msg) *nats.Msg { last.Store(time.Now().UnixNano()); return nil }, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		begun := time.Now()
		_, err := c.Items().Create(ctx, api.ItemInput{})
		if got := refusal(t, err); got.Code != api.Timeout {
			t.Errorf("error %+v, want %s", got, api.Timeout)
		}
		if after := time.Unix(0, last.Load()).Sub(begun); after < 8*time.Minute || after >= 10*time.Minute {
			t.Errorf("the last attempt was made after %v, want less than 10m", after)
		}
	})
}

func TestDeletingAnItemNamesTheRightCall(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg { return success("{}") }, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		_, err := c.Items().Delete(t.Context(), api.Delete{ID: "sci_1"})
		if got := refusal(t, err); got.Code != api.Invalid || !strings.Contains(got.Message, "CancelItem") {
			t.Errorf("error %+v, want %s that names CancelItem", got, api.Invalid)
		}
	})
}
