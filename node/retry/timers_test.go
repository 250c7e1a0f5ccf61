package retry_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/retry"
)

func TestTheTimersKeepTheirOrder(t *testing.T) {
	const (
		slowVote  = 6 * 250 * time.Millisecond // on the slowest disk that the manual allows
		longPause = 30 * time.Second           // which a Celery worker survives
		routeLoss = retry.RoutePingsMax * retry.RoutePing
	)

	for _, c := range []struct {
		why             string
		shorter, longer time.Duration
	}{
		{"an election finishes on a slow disk", slowVote, retry.RaftVote},
		{"a pause of a second starts no election", time.Second + retry.NodeHeartbeat, retry.RaftSilence},
		{"a client outlasts a tied vote of Raft", retry.RaftElectionMax + 2*retry.RaftVote, retry.ClientRetry},
		{"Raft does not slow a failover", retry.RaftElectionMax, retry.StreamElectionMax},
		{"a client outlasts a failover and one more request", retry.FailoverMax + retry.RequestTimeout, retry.ClientRetry},
		{"a stopping executor's reports outlast a failover", retry.FailoverMax, wire.LastReportsWait},
		{"a frozen node counts as silent before NATS drops its executors", retry.NodeSilence, routeLoss},
		{"a killed node counts as silent before the first look at its executor", retry.NodeSilence, retry.ExecutorLate},
		{"other nodes have measured their disks before a slow leader hands over", 2*retry.DiskProbe + retry.NodeHeartbeat, retry.DiskHandover},
		{"one missed heartbeat stops no runs", 2 * retry.ExecutorHeartbeat, retry.ExecutorLate},
		{"NATS is asked at least twice before an executor is gone", retry.ExecutorLate + 2*retry.ExecutorHeartbeat, retry.ExecutorGone},
		{"an executor keeps its runs through a pause and the failover that it causes", longPause + retry.FailoverMax, retry.ExecutorTimeout},
		{"NATS keeps the connection of a silent executor", retry.ExecutorTimeout, retry.ClientPing},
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

	want := fmt.Sprintf("\nFAILOVER_TIMEOUT = %.0f ", retry.ClientRetry.Seconds())
	if !strings.Contains(string(source), want) {
		t.Errorf("valstorm's settings do not contain %q", want)
	}
}
