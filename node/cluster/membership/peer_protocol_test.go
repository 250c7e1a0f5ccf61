package membership

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"

	ports "github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// Connections that send garbage, or nothing, cause no election.
func TestGarbageAndSilentConnectionsDoNotDisturbRaft(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSetup(t, 3).withLongHeartbeat()
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	leader := s.leader()
	term := leader.raft.running.Load().CurrentTerm()
	for _, text := range []string{
		"GET / HTTP/1.1\r\n\r\n", "\x00\x82\xa4junk", "\x02" + strings.Repeat("x", 100), "B", "B{", "Bnull", "B[]\n", "R", "R{}\n", "R\n",
		"R" + strings.Repeat("x", 2*greetingBytesMax), "B\"" + strings.Repeat("x", 2*requestBytesMax), `B{"v":1,"ask":"moon"}`, `B{"v":1,"ask":"apply"}`,
	} {
		for _, c := range s.running() {
			conn, err := net.Dial("tcp", c.Addr())
			noError(t, err)
			defer conn.Close()
			_, _ = io.WriteString(conn, text)
		}
	}
	for range 2 * pendingMax { // more than the node serves at a time; they send nothing
		conn, err := net.Dial("tcp", leader.Addr())
		noError(t, err)
		defer conn.Close()
	}
	for range 20 {
		noError(t, change(wait.Context(t), leader))
	}
	if s.leader() != leader || leader.raft.running.Load().CurrentTerm() != term {
		t.Fatalf("got leader %s in term %d, want %s in term %d", s.leader().cfg.Name, leader.raft.running.Load().CurrentTerm(), leader.cfg.Name, term)
	}
	wait.Until(t, "the silent connections are closed", func() bool { return len(leader.port.pending) == 0 })
}

// Members call a node at the host that it advertises.
func TestMembersCallTheAdvertisedHost(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3)
	s.join = nil
	for name, cfg := range s.cfgs {
		_, port, err := net.SplitHostPort(ports.Free(t, 1)[0]) // the port of the listener is only free on its own host
		noError(t, err)
		noError(t, cfg.listener.Close())
		cfg.Addr, cfg.Advertise, cfg.listener = "0.0.0.0:"+port, "127.0.9.1", nil
		s.cfgs[name] = cfg
		s.join = append(s.join, "127.0.9.1:"+port)
	}
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	for name, m := range s.leader().State().Members {
		host, _, err := net.SplitHostPort(m.Raft)
		if err != nil || host != "127.0.9.1" {
			t.Errorf("%s has the address %s, want the host 127.0.9.1", name, m.Raft)
		}
	}
}

// No secret appears in formatted text, in the log or in an error.
func TestASecretIsNotPrinted(t *testing.T) {
	state := State{Secrets: map[string]Secret{"routes": Secret("hidden")}}
	command := putSecret{"routes", Secret("hidden")}
	bad := command
	bad.Secret = Secret(strings.Repeat("hidden", secretBytesMax))
	refusal := bad.apply(new(State))
	var log strings.Builder
	slog.New(slog.NewJSONHandler(&log, nil)).Info("given", "secret", command.Secret)
	for _, text := range []string{fmt.Sprintf("%v %+v %#v", state, state, state), fmt.Sprintf("%v %+v %#v", command, command, command), log.String()} {
		if strings.Contains(text, "hidden") || strings.Contains(text, "104 105") || !strings.Contains(text, "(secret)") {
			t.Errorf("got %s, want (secret) in place of the secret", text)
		}
	}
	if !errors.Is(refusal, ErrRefused) || strings.Contains(refusal.Error(), "hidden") {
		t.Errorf("got error %v, want ErrRefused without the secret", refusal)
	}
}

// A leader that has lost its directory may be back at its address before the others notice. A refusal of their commands
// would end their starts.
func TestANodeWithoutAClusterLetsMembersRetryTheirCommands(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3)
	empty := s.config("n1")
	s.starts.Go(func() { _, _ = s.tryStart(empty) }) // it waits for the others until the test ends

	command, err := encode(intendStream{"stream"})
	noError(t, err)
	member := &client{cfg: s.config("n2").WithDefaults(), cluster: func() string { return "cluster" }}

	var a response
	wait.Until(t, "the empty node answers", func() bool {
		a, err = member.ask(wait.Context(t), empty.Addr, request{Ask: askApply, Command: command})
		return err == nil
	})
	if a.Refused != "" || a.Fault != faultNotLeader {
		t.Errorf("got the refusal %q and the fault %q, want only %q", a.Refused, a.Fault, faultNotLeader)
	}
}
