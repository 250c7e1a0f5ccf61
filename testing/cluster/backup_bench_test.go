package cluster_test

import (
	"encoding/json/jsontext"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// BenchmarkBackup measures backups of a node with BACKUP_ITEMS queued items, beside 200 runs a second. The floor of their
// lateness is that of the seconds before, without a backup. Then it restores the backup on one node, and on three.
func BenchmarkBackup(b *testing.B) {
	const rate, phase = 200, 15 * time.Second
	p, journal, file := start(cluster.New(b)), filepath.Join(b.TempDir(), "journal"), filepath.Join(b.TempDir(), "belfry.tar")
	c := p.Client(api.Admin)
	create(b, c, "journal", journalCode)
	queueMany(b, c, setting.Number(b, "BACKUP_ITEMS", 1_000_000), journal)

	quiet := time.Now().Add(20 * time.Second).Truncate(time.Second) // the last checkpoint is written by then
	busy, end := quiet.Add(phase), quiet.Add(2*phase)
	for second := quiet; second.Before(end); second = second.Add(time.Second) {
		var many api.ItemsInput
		for n := range rate {
			due := second.Add(time.Duration(n) * time.Second / rate)
			many.Items = append(many.Items, jsontext.Value(fmt.Sprintf(
				`{"name": "soon", "run_date_time": %q, "function": "journal", "data": {"item": "%d", "journal": %q}}`, due.Format(time.RFC3339Nano), due.UnixMilli(), journal)))
		}
		if _, err := c.CreateItems(wait.Context(b), many); err != nil {
			b.Fatal(err)
		}
	}
	st, err := c.ClusterStatus(wait.Context(b))
	if err != nil {
		b.Fatal(err)
	}
	time.Sleep(time.Until(busy)) // real processes, real time
	backups := 0
	for ; time.Now().Before(end); backups++ {
		mustRun(b, p, "backup", file)
	}
	b.ReportMetric(float64(st.Stream.Bytes)/1e6, "MB-of-events")
	b.ReportMetric(float64(backups)*float64(st.Stream.Bytes)/1e6/time.Since(busy).Seconds(), "MB/s")
	b.ReportMetric(latenessP99(b, journal, quiet, busy), "p99-ms-without")
	b.ReportMetric(latenessP99(b, journal, busy, end), "p99-ms-beside")
	p.Kill()

	restored, begun := cluster.New(b), time.Now()
	mustRun(b, p, "restore", file, "--data", restored.Dir)
	restored.Start()
	b.ReportMetric(time.Since(begun).Seconds(), "s-restore-1")
	restored.Kill()
	m, begun := cluster.NewMembers(b, 3), time.Now()
	m.Nodes[0].Args = []string{"--restore", file}
	m.Start()
	b.ReportMetric(time.Since(begun).Seconds(), "s-restore-3")
	b.ReportMetric(0, "ns/op")
}

// latenessP99 returns the 99th percentile, in milliseconds, of the runs that were due between two moments. The first word
// of their lines is the due time.
func latenessP99(b *testing.B, journal string, from, to time.Time) float64 {
	b.Helper()
	text, err := os.ReadFile(journal)
	if err != nil {
		b.Fatal(err)
	}
	var late []float64
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		due, _ := strconv.ParseInt(words[0], 10, 64)
		began, _ := strconv.ParseFloat(words[2], 64)
		if due >= from.UnixMilli() && due < to.UnixMilli() {
			late = append(late, began*1000-float64(due))
		}
	}
	slices.Sort(late)
	return late[len(late)*99/100]
}
