package timers_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/internal/timers"
)

func TestTheTimersKeepTheirOrder(t *testing.T) {
	const (
		slowVote  = 6 * 250 * time.Millisecond // on the slowest disk that the manual allows
		longPause = 30 * time.Second           // which a Celery worker survives
		routeLoss = timers.RoutePingsMax * timers.RoutePing
	)

	for _, c := range []struct {
		why             string
		shorter, longer time.Duration
	}{
		{"an election finishes on a slow disk", slowVote, timers.RaftVote},
		{"a pause of a second starts no election", time.Second + timers.NodeHeartbeat, timers.RaftSilence},
		{"a client outlasts a tied vote of Raft", timers.RaftElectionMax + 2*timers.RaftVote, timers.ClientRetry},
		{"Raft does not slow a failover", timers.RaftElectionMax, timers.StreamElectionMax},
		{"a client outlasts a failover and one more request", timers.FailoverMax + timers.Request, timers.ClientRetry},
		{"a stopping executor's reports outlast a failover", timers.FailoverMax, wire.LastReportsWait},
		{"a frozen node counts as silent before NATS drops its executors", timers.NodeSilence, routeLoss},
		{"a killed node counts as silent before the first look at its executor", timers.NodeSilence, timers.ExecutorLate},
		{"other nodes have measured their disks before a slow leader hands over", 2*timers.DiskProbe + timers.NodeHeartbeat, timers.DiskHandover},
		{"one missed heartbeat stops no runs", 2 * timers.ExecutorHeartbeat, timers.ExecutorLate},
		{"NATS is asked at least twice before an executor is gone", timers.ExecutorLate + 2*timers.ExecutorHeartbeat, timers.ExecutorGone},
		{"an executor keeps its runs through a pause and the failover that it causes", longPause + timers.FailoverMax, timers.ExecutorTimeout},
		{"NATS keeps the connection of a silent executor", timers.ExecutorTimeout, timers.ClientPing},
	} {
		if c.shorter > c.longer {
			t.Errorf("%s, so %s must not exceed %s", c.why, c.shorter, c.longer)
		}
	}
}

func TestPythonRetriesAsLongAsGo(t *testing.T) {
	source, err := os.ReadFile("../../../exec/python/shim/valstorm/client/_settings.py")
	if err != nil {
		t.Fatal(err)
	}

	want := fmt.Sprintf("\nFAILOVER_TIMEOUT = %.0f ", timers.ClientRetry.Seconds())
	if !strings.Contains(string(source), want) {
		t.Errorf("valstorm's settings do not contain %q", want)
	}
}
