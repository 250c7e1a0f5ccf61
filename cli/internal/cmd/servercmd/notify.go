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

	mu    sync.Mutex  // also keeps the messages in order
	limit *time.Timer // nil unless the server waits for its cluster
}

// newNotifier takes the socket out of the environment. Functions without a sandbox would inherit it, and the programs
// that they start would report to systemd in Belfry's name.
func newNotifier(log *slog.Logger) *notifier {
	const variable = "NOTIFY_SOCKET"

	socket := os.Getenv(variable)
	_ = os.Unsetenv(variable) // it cannot fail on Unix
	return &notifier{socket: socket, log: log}
}

// waitsForCluster begins or ends a wait for other machines. If it lasts too long, the service is reported as started.
// Otherwise a script that starts one machine after the other would wait forever for the first. All other parts of a start
// have no limit, because a rolling restart must wait for a node, however long it copies and replays events.
func (n *notifier) waitsForCluster(waits bool) {
	n.mu.Lock()
	defer n.mu.Unlock()

	if n.limit != nil {
		n.limit.Stop()
		n.limit = nil
	}
	if waits {
		n.limit = time.AfterFunc(clusterWaitMax, n.reportWaiting)
	}
}

func (n *notifier) reportWaiting() {
	n.mu.Lock()
	defer n.mu.Unlock()

	if n.limit != nil { // the wait may have just ended
		n.send("READY=1\nSTATUS=waiting for the cluster: see the log")
	}
}

// status sets the line that systemctl status shows.
func (n *notifier) status(text string) { n.send("STATUS=" + text) }

// ready reports that the server serves.
func (n *notifier) ready() {
	n.waitsForCluster(false)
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
