//go:build !windows

package servercmd

import (
	"io"
	"log/slog"
	"net"
	"os"
	"sync"
	"time"
)

const (
	// clusterWaitMax is how long systemd waits for a server that does not reach its cluster. Finding a running one takes seconds.
	clusterWaitMax = 30 * time.Second
	// notifyMax bounds the wait for room in systemd's socket.
	notifyMax = 30 * time.Second
)

// notifier tells systemd when a service with Type=notify has started: see sd_notify(3). The zero value does nothing.
type notifier struct {
	socket string
	log    *slog.Logger

	mu         sync.Mutex // also keeps the messages in order
	hasCluster bool
}

// newNotifier takes the socket out of the environment. Functions without a sandbox would inherit it, and the programs
// that they start would report to systemd in Belfry's name.
func newNotifier(log *slog.Logger) *notifier {
	const variable = "NOTIFY_SOCKET"

	socket := os.Getenv(variable)
	_ = os.Unsetenv(variable) // it cannot fail on Unix
	return &notifier{socket: socket, log: log}
}

// limitClusterWait reports the service as started if it does not reach its cluster in time. Otherwise a script that starts
// one machine after the other would wait forever for the first. The caller stops the timer when the server ends.
func (n *notifier) limitClusterWait() *time.Timer {
	return time.AfterFunc(clusterWaitMax, func() {
		n.mu.Lock()
		defer n.mu.Unlock()

		if !n.hasCluster {
			n.send("READY=1\nSTATUS=waiting for the cluster: see the log")
		}
	})
}

// reachedCluster lifts that limit. A rolling restart must wait for this node, however long it copies and replays events.
func (n *notifier) reachedCluster() {
	n.mu.Lock()
	defer n.mu.Unlock()

	n.hasCluster = true
	n.send("STATUS=catching up with the cluster")
}

// ready reports that the server serves.
func (n *notifier) ready() {
	n.mu.Lock()
	defer n.mu.Unlock()

	n.hasCluster = true
	n.send("READY=1\nSTATUS=ready")
}

func (n *notifier) send(state string) {
	if n.socket == "" {
		return
	}

	if err := sendDatagram(n.socket, state); err != nil {
		n.log.Warn("cannot report the start to systemd, so systemctl may keep waiting: check NOTIFY_SOCKET", "error", err)
	}
}

func sendDatagram(socket, text string) error {
	conn, err := net.Dial("unixgram", socket)
	if err != nil {
		return err
	}
	defer conn.Close() //nolint:errcheck // nothing is buffered

	if err := conn.SetWriteDeadline(time.Now().Add(notifyMax)); err != nil {
		return err
	}
	_, err = io.WriteString(conn, text)
	return err
}
