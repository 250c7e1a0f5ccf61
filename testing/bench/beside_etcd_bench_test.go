package bench

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const (
	// electionMax is how long a cluster may store nothing before it counts as having elected no leader.
	electionMax = time.Minute
	// afterPause is how long the writes are watched after a pause. A member that returns may cause another election.
	afterPause = 10 * time.Second
	// latencySamples is the number of writes whose median is the latency.
	latencySamples = 21
)

// system is a cluster of three members, which have the numbers 0 to 2.
type system interface {
	// leader returns the member that leads. It is not settled unless all members run and have caught up.
	leader() (member int, settled bool)
	// write sends one write to a member. A retry has the same id.
	write(member, id int, timeout time.Duration) error
	pid(member int) int
	kill(member int)
	restart(member int)
	setSyncDelay(delay time.Duration)
}

// comparison gives Belfry and etcd each treatment at the same moment. Its arrays have Belfry first.
type comparison struct {
	b       *testing.B
	belfry  *belfrySystem
	systems [2]system
	table   *strings.Builder
}

// BenchmarkBesideEtcd prints the table "Beside etcd" of README.md. It fails if Belfry repeats a job, elects no leader, or
// raises an exception in a Python client. ETCD_FAILOVERS and ETCD_SLOW_FAILOVERS set the number of kills.
func BenchmarkBesideEtcd(b *testing.B) {
	program := findEtcd(b)
	table := new(strings.Builder)

	for _, part := range []struct {
		name    string
		measure func(*comparison)
	}{
		{"disks", (*comparison).measureDisks},
		{"pauses", (*comparison).measurePauses},
		{"failovers", (*comparison).measureFailovers},
	} {
		b.Run(part.name, func(b *testing.B) {
			for b.Loop() {
				belfry := startBelfry(b)
				part.measure(&comparison{b, belfry, [2]system{belfry, startEtcd(b, program)}, table})
			}
			b.ReportMetric(0, "ns/op")
		})
	}

	fmt.Print("\n| Treatment | Figure | Belfry | etcd | Belfry's repeated jobs |\n|---|---|---|---|---|\n", table, "\n")
}

func (c *comparison) measureDisks() {
	for _, delay := range []time.Duration{5 * time.Millisecond, 50 * time.Millisecond, 250 * time.Millisecond} {
		treatment := fmt.Sprintf("fsync of %d ms", delay.Milliseconds())
		leaders := c.settle()
		c.setSyncDelay(delay)

		var latencies [2]string
		for k, s := range c.systems {
			latencies[k] = c.writeLatency(s, leaders[k])
		}
		c.addRow(treatment, "Median write, ms", latencies, "")

		times := c.killLeaders(setting.Number(c.b, "ETCD_SLOW_FAILOVERS", 3), delay)
		c.addRow("", "First write after a killed leader, s", times, c.belfry.judgeRepeats())
	}
}

func (c *comparison) measurePauses() {
	for _, target := range []struct {
		name    string
		members func(leader int) []int
	}{
		{"A follower pauses", func(leader int) []int { return []int{(leader + 1) % members} }},
		{"The leader pauses", func(leader int) []int { return []int{leader} }},
		{"All members pause", func(int) []int { return []int{0, 1, 2} }},
	} {
		for _, length := range []time.Duration{time.Second, 8 * time.Second, 30 * time.Second} {
			figures := c.pause(target.members, length)
			c.addRow(fmt.Sprintf("%s for %.0f s", target.name, length.Seconds()), "Longest gap, s; failed writes", figures, c.belfry.judgeRepeats())
		}
	}
}

func (c *comparison) measureFailovers() {
	kills := setting.Number(c.b, "ETCD_FAILOVERS", 20)
	c.settle()

	stop := c.belfry.startEnqueuers()
	times := c.killLeaders(kills, 0)
	stored, raised := stop()

	c.addRow(fmt.Sprintf("The leader is killed %d times", kills), "First write, s", times, c.belfry.judgeRepeats())
	c.addRow("", "Enqueues from Python that raise", [2]string{fmt.Sprintf("%d of %d", len(raised), stored+len(raised))}, "")
	if len(raised) > 0 {
		c.b.Errorf("%d enqueues raised an exception, want none:\n%s", len(raised), strings.Join(raised, "\n"))
	}
}

// writeLatency returns the median time of writes that one client sends to the leader, in milliseconds.
func (c *comparison) writeLatency(s system, leader int) string {
	var took []float64
	for range latencySamples {
		sent := time.Now()
		if !writeWithRetries(s, leader) {
			c.b.Fatalf("a write to %T has failed for %v", s, retryFor)
		}
		took = append(took, time.Since(sent).Seconds()*1000)
	}
	return fmt.Sprintf("%.0f", median(took))
}

// killLeaders kills the leaders several times, and returns the times until the first write. The disks are slow only
// until then, which keeps the restarts short.
func (c *comparison) killLeaders(kills int, syncDelay time.Duration) [2]string {
	var took [2][]time.Duration

	for range kills {
		c.setSyncDelay(0)
		leaders := c.settle()
		c.setSyncDelay(syncDelay)

		var writers [2]*writer
		for k, s := range c.systems {
			s.kill(leaders[k])
			writers[k] = startWriter(c.b, s)
		}
		for k, w := range writers {
			took[k] = append(took[k], w.untilFirstWrite(electionMax))
		}

		c.setSyncDelay(0)
		for k, s := range c.systems {
			writers[k].stop()
			s.restart(leaders[k])
		}
	}
	c.settle()

	if slices.Max(took[0]) >= electionMax {
		c.b.Errorf("with %v for each fsync, Belfry stored nothing for %v after its leader was killed", syncDelay, electionMax)
	}
	return [2]string{summarize(took[0]), summarize(took[1])}
}

// summarize returns the median and the range of the times of elections.
func summarize(took []time.Duration) string {
	slices.Sort(took)
	text := func(d time.Duration) string {
		if d >= electionMax {
			return "no leader"
		}
		return fmt.Sprintf("%.1f", d.Seconds())
	}
	return fmt.Sprintf("%s (%s to %s)", text(percentile(took, 0.5)), text(took[0]), text(took[len(took)-1]))
}

// pause freezes members, and returns the longest gap between writes and how many failed.
func (c *comparison) pause(membersOf func(leader int) []int, length time.Duration) (figures [2]string) {
	leaders := c.settle()

	var pids []int
	var writers [2]*writer
	for k, s := range c.systems {
		for _, member := range membersOf(leaders[k]) {
			pids = append(pids, s.pid(member))
		}
		writers[k] = startWriter(c.b, s)
	}
	for _, member := range membersOf(leaders[0]) {
		pids = append(pids, c.belfry.executors[member].Pid())
	}
	time.Sleep(time.Second)

	thaw := cluster.FreezeTrees(c.b, pids...)
	time.Sleep(length)
	thaw()
	time.Sleep(afterPause)

	ended := time.Now()
	var stopping sync.WaitGroup
	for _, w := range writers {
		stopping.Go(w.stop)
	}
	stopping.Wait()
	c.settle()

	for k, w := range writers {
		figures[k] = fmt.Sprintf("%.1f; %d of %d", w.longestGap(ended).Seconds(), w.failed, w.failed+len(w.stored))
	}
	return figures
}

// settle waits until both systems are healthy and store a write at each member. It returns their leaders.
func (c *comparison) settle() (leaders [2]int) {
	for k, s := range c.systems {
		wait.Until(c.b, fmt.Sprintf("%T has a leader, and all members have caught up", s), func() (settled bool) {
			for member := range members {
				if s.write(member, newWriteID(), tryFor) != nil {
					return false
				}
			}

			leaders[k], settled = s.leader()
			return settled
		})
	}
	return leaders
}

func (c *comparison) setSyncDelay(delay time.Duration) {
	for _, s := range c.systems {
		s.setSyncDelay(delay)
	}
}

// addRow also prints the row at once, to show the progress.
func (c *comparison) addRow(treatment, figure string, figures [2]string, repeats string) {
	row := fmt.Sprintf("| %s | %s | %s | %s | %s |\n", treatment, figure, figures[0], figures[1], repeats)
	c.table.WriteString(row)
	fmt.Print(time.Now().Format(time.TimeOnly), " ", row)
}
