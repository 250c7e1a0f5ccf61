package cluster_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// A node whose directory is put back from a copy repeats nothing that had ended before the copy (B1). It serves from
// the moment in which it says that it is ready (N4).
func TestARestoredCopyRepeatsNothingThatHadEnded(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	journal := filepath.Join(t.TempDir(), "journal")
	data := fmt.Sprintf(`{"journal": %q}`, journal)
	create(t, p.Client(api.Admin), "journal", cluster.JournalCode)
	mustRun(t, p, "trigger", "create", "--name", "each second", "--cron", "* * * * * *", "--function", "journal", "--data", data)
	workAndStop := func() (last uint64) {
		had := len(cluster.JournalLines(t, journal))
		mustRun(t, p, "item", "create", "--name", "now", "--in", "0s", "--function", "journal", "--data", data, "--wait")
		wait.Until(t, "the trigger has run twice", func() bool { return len(cluster.JournalLines(t, journal)) >= had+3 })
		last = cluster.LastSeq(t, p.Conn())
		if err := p.Stop(); err != nil {
			t.Fatal(err)
		}
		return last
	}
	end, backup, copied := workAndStop(), t.TempDir(), time.Now()
	cluster.Copy(t, backup, p.Dir)
	p.Start()
	workAndStop()

	if err := os.RemoveAll(p.Dir); err != nil {
		t.Fatal(err)
	}
	cluster.Copy(t, p.Dir, backup)
	restored := time.Now()
	if err := p.Begin(); err != nil {
		t.Fatal(err)
	}
	ready := p.Readiness()
	workAndStop()

	p.Args = []string{"--no-exec"} // so the journal no longer grows
	p.Start()
	v := check.Log(cluster.Commits(t, p.Conn()))
	v.Readiness([]check.Readiness{ready})
	v.Restored(end, restored)
	v.Lines(slices.DeleteFunc(cluster.JournalLines(t, journal), func(l check.Line) bool {
		return l.Start.After(copied) && l.Start.Before(restored) // the copy knows nothing of these
	}))
	cluster.Report(t, v)
	if len(v.Items) != 2 || len(v.Runs) < 4 {
		t.Errorf("the log has %d items and %d runs, want the 2 items and at least 4 runs from before the copy and after the restore", len(v.Items), len(v.Runs))
	}
}
