package bench

import (
	"net"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/wait"
)

const (
	sendRounds    = 3
	sendSyncDelay = 5 * time.Millisecond // as on a network volume
)

// BenchmarkSendMany has Celery send tasks to a node with a slow disk, and in turns to a Redis that writes nothing to disk.
// No worker runs them. python3 must have Celery and redis.
func BenchmarkSendMany(b *testing.B) {
	for _, way := range []struct {
		name  string
		tasks int
	}{{"group", 10_000}, {"block", 10_000}, {"loop", 1000}} {
		b.Run(way.name, func(b *testing.B) {
			s := newCelerySender(b)
			redis := startRedis(b)

			var toBelfry, toRedis, cpuToBelfry, cpuToRedis, ratios []float64
			for range sendRounds {
				belfry, belfryCPU := s.send("belfry://"+s.node.HTTP, way.name, way.tasks)
				toBelfry = append(toBelfry, belfry)
				cpuToBelfry = append(cpuToBelfry, belfryCPU)

				peer, peerCPU := s.send(redis, way.name, way.tasks)
				toRedis = append(toRedis, peer)
				cpuToRedis = append(cpuToRedis, peerCPU)
				ratios = append(ratios, belfry/peer)
			}
			s.checkStored(sendRounds * (way.tasks + 1))

			b.ReportMetric(0, "ns/op")
			b.ReportMetric(median(toBelfry), "belfry-s")
			b.ReportMetric(median(toRedis), "redis-s")
			b.ReportMetric(median(ratios), "belfry/redis")
			b.ReportMetric(median(cpuToBelfry), "belfry-sender-cpu-s")
			b.ReportMetric(median(cpuToRedis), "redis-sender-cpu-s")
			b.ReportMetric(float64(s.node.SlowDisk().Syncs()-s.syncsBefore)/sendRounds, "fsyncs")
		})
	}
}

// celerySender runs testdata/send_many.py, with the valstorm of the measured program.
type celerySender struct {
	b           *testing.B
	node        *cluster.Process
	env         []string
	syncsBefore int
}

func newCelerySender(b *testing.B) *celerySender {
	b.Helper()
	s := &celerySender{b: b, node: cluster.New(b, "--no-exec")}
	disk := s.node.SlowDisk()
	s.node.Start()

	wheel := s.run(exec.Command(cluster.Binary(b), "sdk", b.TempDir()))
	s.env = []string{"PYTHONPATH=" + wheel, "PYTHONDONTWRITEBYTECODE=1", "CELERY_BROKER_URL=belfry://" + s.node.HTTP}
	s.run(exec.Command(cluster.Binary(b), "--nats", s.node.URL, "apply", "--app", "send_many", "--python", "python3"))

	disk.SetDelay(sendSyncDelay)
	s.syncsBefore = disk.Syncs()
	return s
}

// send returns the seconds that the sending took, and the processor time of the whole sender.
func (s *celerySender) send(broker, way string, tasks int) (seconds, processor float64) {
	s.b.Helper()
	cmd := exec.Command("python3", "send_many.py", way, strconv.Itoa(tasks))

	seconds, err := strconv.ParseFloat(s.run(cmd, "CELERY_BROKER_URL="+broker), 64)
	if err != nil {
		s.b.Fatal(err)
	}
	return seconds, (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
}

func (s *celerySender) run(cmd *exec.Cmd, env ...string) string {
	s.b.Helper()
	var stderr strings.Builder
	cmd.Dir = "testdata"
	cmd.Env = slices.Concat(os.Environ(), s.env, env)
	cmd.Stderr = &stderr

	out, err := cmd.Output()
	if err != nil {
		s.b.Fatalf("%s: %v\n%s", cmd, err, &stderr)
	}
	return strings.TrimSpace(string(out))
}

func (s *celerySender) checkStored(want int) {
	s.b.Helper()
	counted, err := s.node.Client(api.Admin).Items().Count(s.b.Context(), api.ItemList{})
	if err != nil || counted.Count != want {
		s.b.Fatalf("the node has %d items (%v), want %d", counted.Count, err, want)
	}
}

// startRedis returns the URL.
func startRedis(b *testing.B) string {
	b.Helper()
	address := port.Free(b, 1)[0]
	host, number, _ := net.SplitHostPort(address) // port.Free has written it

	cmd := exec.CommandContext(b.Context(), "redis-server", "--bind", host, "--port", number, "--save", "", "--dir", b.TempDir())
	if err := cmd.Start(); err != nil {
		b.Fatalf("%v: install Redis", err)
	}
	b.Cleanup(func() { _ = cmd.Wait() }) // the end of the context has killed it

	wait.Until(b, "Redis listens", func() bool {
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	})
	return "redis://" + address
}
