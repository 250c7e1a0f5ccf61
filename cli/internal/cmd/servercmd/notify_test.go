//go:build !windows

package servercmd

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// listenAsSystemd sets NOTIFY_SOCKET. The returned function reads the messages that have arrived there.
func listenAsSystemd(t *testing.T) func() []string {
	t.Helper()
	t.Chdir(t.TempDir()) // the full path is too long for a socket
	t.Setenv("NOTIFY_SOCKET", "notify")

	conn, err := net.ListenPacket("unixgram", "notify")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })

	return func() (messages []string) {
		if err := sendDatagram("notify", "end"); err != nil {
			t.Fatal(err)
		}

		buffer := make([]byte, 256)
		for {
			size, _, err := conn.ReadFrom(buffer)
			if err != nil || string(buffer[:size]) == "end" {
				return messages
			}
			messages = append(messages, string(buffer[:size]))
		}
	}
}

func TestSystemdLearnsOfTheStart(t *testing.T) {
	const (
		ready   = "READY=1\nSTATUS=ready"
		waiting = "READY=1\nSTATUS=waiting for the cluster: see the log"
	)
	log := slog.New(slog.DiscardHandler)

	for _, test := range []struct {
		name           string
		reachesCluster bool
		takes          time.Duration
		err            error
		want           []string
	}{
		{name: "a server is ready when it serves", takes: time.Second, want: []string{ready}},
		{name: "a refused start is never ready", err: errors.New("the port is taken")},
		{name: "systemd does not wait for a cluster that is down", takes: time.Hour, want: []string{waiting, ready}},
		{name: "systemd waits for a long replay", reachesCluster: true, takes: time.Hour, want: []string{ready}},
	} {
		t.Run(test.name, func(t *testing.T) {
			received := listenAsSystemd(t)

			synctest.Test(t, func(t *testing.T) {
				systemd := newNotifier(log)
				systemd.waitsForCluster(true)
				defer systemd.waitsForCluster(false)

				server := &fakeServer{startErr: test.err, ended: make(chan struct{})}
				server.onStart = func() {
					if test.reachesCluster {
						systemd.waitsForCluster(false)
					}
					time.Sleep(test.takes)
					time.AfterFunc(time.Hour, func() { close(server.ended) })
				}
				serve(t.Context(), io.Discard, log, server, StopTimeout, nil, systemd)
			})

			if got := received(); !slices.Equal(got, test.want) {
				t.Errorf("systemd got %q, want %q", got, test.want)
			}
			if socket, isSet := os.LookupEnv("NOTIFY_SOCKET"); isSet {
				t.Errorf("functions inherit NOTIFY_SOCKET=%s", socket)
			}
		})
	}
}
