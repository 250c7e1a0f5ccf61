package broker

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats-server/v2/server/ats"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/wait"
)

// start runs a broker on a free port with two executors, and stops it at the end of the test.
func start(t *testing.T, change func(*Config)) *Broker {
	t.Helper()
	cfg := Config{Addr: "127.0.0.1:0", StoreDir: t.TempDir(), Executors: []string{"e1", "other"}}
	if change != nil {
		change(&cfg)
	}
	b, err := Start(t.Context(), cfg)
	if err != nil {
		t.Fatalf("start: %v", err)
	}
	t.Cleanup(b.Stop)
	return b
}

// anonymousConn connects over TCP without credentials.
func anonymousConn(t *testing.T, b *Broker) *nats.Conn {
	t.Helper()
	quiet := func(*nats.Conn, *nats.Subscription, error) {} // tests look at LastError
	conn := must(nats.Connect(b.ClientURL(), nats.Timeout(wait.Timeout), nats.ErrorHandler(quiet)))(t)
	t.Cleanup(conn.Close)
	return conn
}

// must returns the value of a call, or ends the test if the call failed.
func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

// createStream creates the event stream, with one message in it.
func createStream(t *testing.T, node *nats.Conn) jetstream.Stream {
	t.Helper()
	js := must(jetstream.New(node))(t)
	stream := must(js.CreateStream(t.Context(), jetstream.StreamConfig{
		Name: "BELFRY_EVENTS", Subjects: []string{"belfry.events.*"},
	}))(t)
	must(js.Publish(t.Context(), "belfry.events.n1", []byte(`["first"]`)))(t)
	return stream
}

// Start refuses a config that cannot work, in one line that says what is wrong.
func TestStartRefusesAnUnusableConfig(t *testing.T) {
	taken := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	t.Cleanup(func() { _ = taken.Close() })
	own := []string{"127.0.0.1:6222"}

	for _, test := range []struct {
		name string
		cfg  Config
		want string
	}{
		{"no port", Config{Addr: "127.0.0.1"}, "is not host:port"},
		{
			"a port that is in use", Config{Addr: taken.Addr().String()},
			"nats address " + taken.Addr().String() + " is taken: stop the other program or choose another with --nats-addr",
		},
		{"a cluster without an address", Config{Cluster: &Cluster{Members: own, Password: "p"}}, `"" is not host:port`},
	} {
		t.Run(test.name, func(t *testing.T) {
			cfg := test.cfg
			cfg.StoreDir = t.TempDir()
			if cfg.Addr == "" {
				cfg.Addr = "127.0.0.1:0"
			}
			b, err := Start(t.Context(), cfg)
			if err == nil {
				b.Stop()
				t.Fatalf("Start returned no error, want %q", test.want)
			}
			if !strings.Contains(err.Error(), test.want) || strings.Contains(err.Error(), "\n") {
				t.Fatalf("got error %q, want one line with %q", err, test.want)
			}
		})
	}
}

func TestStartObservesItsContext(t *testing.T) {
	cause := errors.New("changed my mind")
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(cause)
	if _, err := Start(ctx, Config{Addr: "127.0.0.1:0", StoreDir: t.TempDir()}); !errors.Is(err, cause) {
		t.Fatalf("got error %v, want %v", err, cause)
	}
}

func TestLocalhostAndIPv6AreServed(t *testing.T) {
	addrs := []string{"localhost:0", "127.0.0.1:-1"}
	if probe, err := net.Listen("tcp", "[::1]:0"); err == nil { // where the system has IPv6
		_ = probe.Close()
		addrs = append(addrs, "[::1]:0")
	}
	for _, addr := range addrs {
		anonymousConn(t, start(t, func(c *Config) { c.Addr = addr }))
	}
}

func TestDataSurvivesStopAndStart(t *testing.T) {
	dir := t.TempDir()
	b := start(t, func(c *Config) { c.StoreDir = dir })
	createStream(t, must(b.NodeConn("test"))(t))
	b.Stop()

	b = start(t, func(c *Config) { c.StoreDir = dir })
	js := must(jetstream.New(must(b.NodeConn("test"))(t)))(t)
	stream := must(js.Stream(t.Context(), "BELFRY_EVENTS"))(t)
	if msg := must(stream.GetMsg(t.Context(), 1))(t); string(msg.Data) != `["first"]` {
		t.Fatalf("got message %s, want [\"first\"]", msg.Data)
	}
}

func TestStopEndsConnectionsAndMayBeCalledTwice(t *testing.T) {
	b := start(t, func(c *Config) { c.Addr = port.Free(t, 1)[0] }) // another test's server cannot take this port
	conn := must(b.NodeConn("test"))(t)
	url := b.ClientURL()

	var both sync.WaitGroup
	for range 2 {
		both.Go(b.Stop)
	}
	both.Wait()
	if !conn.IsClosed() {
		t.Fatal("the connection is open after Stop")
	}
	if _, err := b.NodeConn("late"); err == nil {
		t.Fatal("NodeConn returned no error after Stop")
	}
	if conn, err := nats.Connect(url); err == nil {
		conn.Close()
		t.Fatal("the port accepts connections after Stop")
	}
}

func TestWithoutAListenerOnlyThisProcessConnects(t *testing.T) {
	b := start(t, func(c *Config) { c.DontListen = true; c.Addr = "127.0.0.1:4222" })
	if url := b.ClientURL(); url != "" {
		t.Fatalf("got client URL %q, want none", url)
	}
	createStream(t, must(b.NodeConn("test"))(t))
	if err := must(b.CallerConn("test"))(t).Flush(); err != nil {
		t.Fatal(err)
	}
}

// A broker runs in a synctest bubble, which the simulation needs for a whole node.
func TestRunsInABubble(t *testing.T) {
	ats.Register() // starts a timer that all servers share, so it must start outside the bubble
	defer ats.Unregister()
	synctest.Test(t, func(t *testing.T) {
		b := start(t, func(c *Config) { c.DontListen = true })
		stream := createStream(t, must(b.NodeConn("node"))(t))
		time.Sleep(time.Hour)
		wantStreamUnchanged(t, stream)
		b.Stop()
	})
}
