package cluster_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// speaker is a process with a --name that is connected to a port through the network.
type speaker struct {
	stdin    io.Writer   // sends lines over the connection
	received chan string // the lines that came back; "ended" when the connection is closed
}

const speakerCode = `exec 3<>/dev/tcp/127.0.1.2/$1 || exit 1
{ cat <&3; echo ended; } 2>/dev/null &
while read -r line; do echo "$line" >&3; done`

func newSpeaker(t *testing.T, name, port string) speaker {
	t.Helper()
	cmd := exec.Command("bash", "-c", speakerCode, "bash", port, "--name", name)
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Skipf("this test needs bash: %v", err)
	}
	s := speaker{stdin, make(chan string, 16)}
	go func() {
		for lines := bufio.NewScanner(stdout); lines.Scan(); {
			s.received <- lines.Text()
		}
	}()
	t.Cleanup(func() { _ = stdin.Close(); _ = cmd.Process.Kill(); _ = cmd.Wait() })
	return s
}

// exchange sends a word, unless it is "", and returns the next line that comes back; "" if none comes in time.
func (s speaker) exchange(word string, within time.Duration) string {
	if word != "" {
		_, _ = fmt.Fprintln(s.stdin, word) // if it fails, nothing comes back
	}
	select {
	case line := <-s.received:
		return line
	case <-time.After(within):
		return ""
	}
}

// echo starts a server that returns everything it receives.
func echo(t *testing.T) (port string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() { _, _ = io.Copy(conn, conn); _ = conn.Close() }()
		}
	}()
	_, port, _ = strings.Cut(listener.Addr().String(), ":")
	return port
}

// A split stops the connections between its sides, and no others. A silent connection stays open and delivers after
// the split what was sent during it. A closed connection ends at once.
func TestNetworkSplits(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const soon, never = 20 * time.Second, 300 * time.Millisecond
	n := cluster.NewNetwork(t)
	port := echo(t)
	n.Join("n2", "127.0.1.2", "127.0.0.1:"+port)
	n1, n3 := newSpeaker(t, "n1", port), newSpeaker(t, "n3", port)
	all := func(when string) {
		t.Helper()
		if a, b := n1.exchange("one", soon), n3.exchange("three", soon); a != "one" || b != "three" {
			t.Fatalf("%s: n1 receives %q and n3 %q, want one and three", when, a, b)
		}
	}
	all("before the splits")
	if n.Between("n1", "n2") != 1 || n.Between("n1", "n3") != 0 {
		t.Errorf("there are %d connections between n1 and n2 and %d between n1 and n3, want 1 and 0", n.Between("n1", "n2"), n.Between("n1", "n3"))
	}
	n.Split(cluster.Silent, []string{"n1"}, []string{"n2", "n3"})
	late := newSpeaker(t, "n1", port)
	wait.Until(t, "the network has the new connection", func() bool { return n.Between("n1", "n2") == 2 })
	if a, b, c := n1.exchange("late", never), n3.exchange("three", soon), late.exchange("hello", never); a != "" || b != "three" || c != "" {
		t.Errorf("during a silent split n1 receives %q, n3 %q and a new connection %q, want nothing, three and nothing", a, b, c)
	}
	n.Heal()
	if a := n1.exchange("", soon); a != "late" {
		t.Errorf("after a silent split n1 receives %q, want late", a)
	}
	if a := late.exchange("", soon); a != "ended" {
		t.Errorf("after a silent split a connection that was opened during it receives %q, want ended", a)
	}
	all("after the silent split")
	n.Split(cluster.Closed, []string{"n1"}, []string{"n2", "n3"})
	if a := n1.exchange("", soon); a != "ended" {
		t.Errorf("during a closed split n1 receives %q, want ended", a)
	}
	if a := newSpeaker(t, "n1", port).exchange("", soon); a != "ended" {
		t.Errorf("during a closed split a new connection receives %q, want ended", a)
	}
	if b := n3.exchange("three", soon); b != "three" {
		t.Errorf("during a closed split n3 receives %q, want three", b)
	}
	n.Heal()
	n1 = newSpeaker(t, "n1", port)
	all("after the closed split")
}

// Latency delays both directions of the connections that it names, keeps their order, and leaves the others alone.
func TestNetworkLatency(t *testing.T) {
	t.Parallel()
	const oneWay = 100 * time.Millisecond
	n := cluster.NewNetwork(t)
	port := echo(t)
	n.Join("n2", "127.0.1.2", "127.0.0.1:"+port)
	n1 := newSpeaker(t, "n1", port)

	n.SetLatency(time.Hour, "n3")
	if got := n1.exchange("near", wait.Timeout); got != "near" {
		t.Fatalf("with latency to another node, n1 receives %q, want near", got)
	}

	n.SetLatency(oneWay)
	sent := time.Now()
	first := n1.exchange("one\ntwo", wait.Timeout)
	took := time.Since(sent)
	second := n1.exchange("", wait.Timeout)
	if first != "one" || second != "two" || took < 2*oneWay {
		t.Errorf("n1 receives %q and %q after %v, want one and two after at least %v", first, second, took, 2*oneWay)
	}
}
