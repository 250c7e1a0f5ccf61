package clock_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/clock"
)

func TestTheTimersKeepTheirOrder(t *testing.T) {
	const (
		slowVote  = 6 * 250 * time.Millisecond // on the slowest disk that the manual allows
		longPause = 30 * time.Second           // which a Celery worker survives
		routeLoss = clock.RoutePingsMax * clock.RoutePing
	)

	for _, c := range []struct {
		why             string
		shorter, longer time.Duration
	}{
		{"an election finishes on a slow disk", slowVote, clock.RaftVote},
		{"a pause of a second starts no election", time.Second + clock.NodeHeartbeat, clock.RaftSilence},
		{"a client outlasts a tied vote of Raft", clock.RaftElectionMax + 2*clock.RaftVote, clock.ClientRetry},
		{"Raft does not slow a failover", clock.RaftElectionMax, clock.StreamElectionMax},
		{"a client outlasts a failover and one more request", clock.FailoverMax + clock.RequestTimeout, clock.ClientRetry},
		{"a stopping executor's reports outlast a failover", clock.FailoverMax, wire.LastReportsWait},
		{"a frozen node counts as silent before NATS drops its executors", clock.NodeSilence, routeLoss},
		{"a killed node counts as silent before the first look at its executor", clock.NodeSilence, clock.ExecutorLate},
		{"other nodes have measured their disks before a slow leader hands over", 2*clock.DiskProbe + clock.NodeHeartbeat, clock.DiskHandover},
		{"one missed heartbeat stops no runs", 2 * clock.ExecutorHeartbeat, clock.ExecutorLate},
		{"NATS is asked at least twice before an executor is gone", clock.ExecutorLate + 2*clock.ExecutorHeartbeat, clock.ExecutorGone},
		{"an executor keeps its runs through a pause and the failover that it causes", longPause + clock.FailoverMax, clock.ExecutorTimeout},
		{"NATS keeps the connection of a silent executor", clock.ExecutorTimeout, clock.ClientPing},
	} {
		if c.shorter > c.longer {
			t.Errorf("%s, so %s must not exceed %s", c.why, c.shorter, c.longer)
		}
	}
}

func TestPythonRetriesAsLongAsGo(t *testing.T) {
	source, err := os.ReadFile("../../exec/python/shim/valstorm/client/_settings.py")
	if err != nil {
		t.Fatal(err)
	}

	want := fmt.Sprintf("\nFAILOVER_TIMEOUT = %.0f ", clock.ClientRetry.Seconds())
	if !strings.Contains(string(source), want) {
		t.Errorf("valstorm's settings do not contain %q", want)
	}
}
