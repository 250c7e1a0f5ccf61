package goclient

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// refusal returns the api.Error in err. The test ends if there is none.
func refusal(t *testing.T, err error) *api.Error {
	t.Helper()
	refusal, ok := errors.AsType[*api.Error](err)
	if !ok {
		t.Fatalf("error is %v, want an *api.Error", err)
	}
	return refusal
}

func TestAnErrorHasTheCodeMessageAndFieldOfTheAnswer(t *testing.T) {
	reply := failure("not_found: no such function", "404", `{"error":{"code":"not_found","message":"there is no function \"x\"","field":"function"}}`)
	inBubble(t, func(int, *nats.Msg) *nats.Msg { return reply }, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		_, err := c.Items().Create(t.Context(), api.ItemInput{})
		if got := refusal(t, err); got.Code != api.NotFound || got.Field != "function" || got.Message != `there is no function "x"` {
			t.Errorf("error %+v, want that of the answer", got)
		}
		if len(b.requests()) != 1 {
			t.Errorf("%d requests were sent, want one, because a rejection is final", len(b.requests()))
		}
	})
}

// An error answer without a body, as the NATS library sends it, is read from its headers.
func TestAnErrorWithoutABodyIsReadFromItsHeaders(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg { return failure("handler panicked", "500", "") }, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		_, err := c.ClusterStatus(t.Context())
		if got := refusal(t, err); got.Code != api.Internal || got.Message != "handler panicked" {
			t.Errorf("error %+v, want %s: handler panicked", got, api.Internal)
		}
	})
}

func TestAnUnavailableRequestIsRepeatedWithItsID(t *testing.T) {
	inBubble(t, func(n int, _ *nats.Msg) *nats.Msg {
		if n < 3 {
			return failure("unavailable", "503", `{"error":{"code":"unavailable","message":"no leader yet"}}`)
		}
		return success(`{"id":"sci_1"}`)
	}, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		item, err := c.Items().Create(t.Context(), api.ItemInput{})
		if err != nil || item.ID != "sci_1" {
			t.Fatalf("got the item %+v, %v, want sci_1", item, err)
		}
		ids := b.ids()
		if len(ids) != 4 || len(slices.Compact(ids)) != 1 || ids[0] == "" {
			t.Errorf("the request ids are %v, want the same four times", ids)
		}
	})
}

func TestARequestIsRepeatedWithProgressWhileDependenciesAreResolved(t *testing.T) {
	inBubble(t, func(n int, _ *nats.Msg) *nats.Msg {
		if n < 150 {
			return failure("resolving", "503", `{"error":{"code":"resolving","message":"still at it"}}`)
		}
		return success(`{"id":"fun_1"}`)
	}, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		var told []string
		f, err := c.Functions().Create(client.WithProgress(t.Context(), func(message string) { told = append(told, message) }), api.FunctionInput{})
		if err != nil || f.ID != "fun_1" || !slices.Equal(told, []string{"still at it", "still at it"}) {
			t.Errorf("got %s, %v and the progress %q, want fun_1, and two messages in 15 s", f.ID, err, told)
		}
	})
}

func TestTheClientStopsRepeatingAnUnavailableRequest(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg {
		return failure("unavailable", "503", `{"error":{"code":"unavailable","message":"no leader"}}`)
	}, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		started := time.Now()
		_, err := c.Items().Create(t.Context(), api.ItemInput{})
		if got := refusal(t, err); got.Code != api.Unavailable || got.Message != "no leader" {
			t.Errorf("error %+v, want that of the answers", got)
		}
		if len(b.requests()) != 1+client.UnavailableRetriesMax {
			t.Errorf("%d requests were sent, want %d", len(b.requests()), 1+client.UnavailableRetriesMax)
		}
		if took := time.Since(started); took < time.Second || took > 5*time.Second {
			t.Errorf("gave up after %v, want about three seconds", took)
		}
	})
}

// A node without a leader answers only after four seconds. The client then repeats the request for as long as an election
// may take, and not six times.
func TestTheClientStopsRepeatingWithoutALeader(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg {
		time.Sleep(4 * time.Second)
		return failure("unavailable", "503", `{"error":{"code":"unavailable","message":"no leader"}}`)
	}, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		started := time.Now()
		_, err := c.Items().Create(t.Context(), api.ItemInput{})
		if got := refusal(t, err); got.Code != api.Unavailable {
			t.Errorf("error %+v, want that of the answers", got)
		}
		if took := time.Since(started); took < 9*time.Second || took > 14*time.Second {
			t.Errorf("gave up after %v, want 9 to 14 s", took)
		}
	})
}

func TestTheErrorWithoutANodeSaysHowToStartBelfry(t *testing.T) {
	inBubble(t, nil, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		_, err := c.ClusterStatus(t.Context())
		got := refusal(t, err)
		if got.Code != api.Unavailable || !strings.Contains(got.Message, "nothing answers at nats://") || !strings.Contains(got.Message, `"belfry up"`) {
			t.Errorf("error %+v, want %s with the address and the command to start a node", got, api.Unavailable)
		}
	})
}

func TestARequestWithoutAnswerIsATimeoutThatNamesItsID(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg { return nil }, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		started := time.Now()
		_, err := c.Items().Create(client.WithRequestID(t.Context(), "mine"), api.ItemInput{})
		if got := refusal(t, err); got.Code != api.Timeout || !strings.Contains(got.Message, "request id mine") {
			t.Errorf("error %+v, want %s with the request id", got, api.Timeout)
		}
		if ids := b.ids(); !slices.Equal(ids, []string{"mine", "mine"}) {
			t.Errorf("the request ids are %v, want mine twice", ids)
		}
		if took := time.Since(started); took < 30*time.Second || took > 31*time.Second {
			t.Errorf("gave up after %v, want two attempts of 15 s", took)
		}
	})
}

func TestTheClientStopsAtTheDeadlineOfTheContext(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg { return nil }, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		started := time.Now()
		_, err := c.Items().Get(ctx, "sci_1")
		if got := refusal(t, err); got.Code != api.Timeout {
			t.Errorf("error %+v, want %s", got, api.Timeout)
		}
		if took := time.Since(started); took != 3*time.Second || len(b.requests()) != 1 {
			t.Errorf("%d requests were sent in %v, want one in 3s", len(b.requests()), took)
		}
	})
}

func TestACanceledContextEndsARequestWithItsCause(t *testing.T) {
	for name, reply := range map[string]*nats.Msg{
		"while the client waits for an answer": nil,
		"while the client waits to try again":  failure("unavailable", "503", `{"error":{"code":"unavailable","message":"no leader"}}`),
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(int, *nats.Msg) *nats.Msg { return reply }, func(t *testing.T, b *belfry) {
				c := b.client()
				defer c.Close()
				cause := errors.New("the caller left")
				ctx, cancel := context.WithCancelCause(t.Context())
				time.AfterFunc(time.Second, func() { cancel(cause) })
				if _, err := c.Items().Create(ctx, api.ItemInput{}); !errors.Is(err, cause) {
					t.Errorf("error %v, want %v", err, cause)
				}
			})
		})
	}
}

func TestATooLargeRequestIsNotSent(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg { return success(`{}`) }, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		code := strings.Repeat("#", 1<<20)
		_, err := c.Functions().Create(t.Context(), api.FunctionInput{Code: &code})
		if got := refusal(t, err); got.Code != api.TooLarge {
			t.Errorf("error %+v, want %s", got, api.TooLarge)
		}
		if len(b.requests()) != 0 {
			t.Error("the request was sent")
		}
	})
}

// breakableServer connects a client to the server, and can break its connections.
type breakableServer struct {
	belfry *belfry
	mu     sync.Mutex
	conns  []net.Conn
	down   bool
}

func (s *breakableServer) InProcessConn() (net.Conn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.down {
		return nil, errors.New("the server is down")
	}
	conn, err := s.belfry.nats.InProcessConn()
	s.conns = append(s.conns, conn)
	return conn, err
}

// disconnect closes all connections. If down is false, the client can connect again.
func (s *breakableServer) disconnect(down bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.down = down
	for _, conn := range s.conns {
		_ = conn.Close()
	}
	s.conns = nil
}

// The connection breaks after the request has arrived. The client repeats the request at once, with the same id.
//
// This test does not use a bubble, because nats.go takes the timer of a reconnect from a pool that outlives the
// bubble.
func TestARequestIsRepeatedAfterTheConnectionBreaks(t *testing.T) {
	var s breakableServer
	b := start(t, func(n int, _ *nats.Msg) *nats.Msg {
		if n == 0 {
			s.disconnect(false)
			return nil
		}
		return success(`{"id":"sci_1"}`)
	})
	s.belfry = b
	c := b.client(nats.InProcessServer(&s))
	defer c.Close()
	started := time.Now()
	item, err := c.Items().Create(t.Context(), api.ItemInput{})
	if err != nil || item.ID != "sci_1" {
		t.Fatalf("got the item %+v, %v, want sci_1", item, err)
	}
	if ids := b.ids(); len(ids) != 2 || ids[0] != ids[1] || ids[0] == "" {
		t.Errorf("the request ids are %v, want the same twice", ids)
	}
	if took := time.Since(started); took > client.DefaultTimeout {
		t.Errorf("the request took %v, want less than the timeout of %v", took, client.DefaultTimeout)
	}
}

// The connection breaks after a request was sent. The error is timeout, because the request may have been carried
// out. The next request cannot be sent, so its error is unavailable.
func TestASentRequestIsNeverUnavailable(t *testing.T) {
	var s breakableServer
	inBubble(t, func(int, *nats.Msg) *nats.Msg {
		s.disconnect(true)
		return nil
	}, func(t *testing.T, b *belfry) {
		s.belfry = b
		c := b.client(nats.InProcessServer(&s))
		defer c.Close()
		_, err := c.Items().Create(t.Context(), api.ItemInput{})
		if got := refusal(t, err); got.Code != api.Timeout || !strings.Contains(got.Message, b.ids()[0]) {
			t.Errorf("error %+v after the request was sent, want %s with the request id", got, api.Timeout)
		}
		_, err = c.Items().Create(t.Context(), api.ItemInput{})
		if got := refusal(t, err); got.Code != api.Unavailable {
			t.Errorf("error %+v before the request was sent, want %s", got, api.Unavailable)
		}
	})
}
