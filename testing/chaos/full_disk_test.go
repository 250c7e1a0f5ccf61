//go:build linux

package chaos

import (
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/history"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// TestDiskFilledByBelfry proves that a node with a full disk acknowledges no create that it cannot store, and logs the
// reason. Once there is space, it accepts requests again without a restart, and has lost nothing.
func TestDiskFilledByBelfry(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	if !isLongRun() {
		t.Skip("this test takes half a minute, so only make chaos runs it")
	}
	d, err := cluster.NewDisk(t, 48)
	if err != nil {
		cluster.LeftOut("chaos: disk full", err)
		t.Skip(err)
	}
	if err := os.WriteFile(d.Ballast(), make([]byte, 24<<20), 0o600); err != nil {
		t.Fatal(err)
	}
	p := cluster.New(t)
	p.Dir = filepath.Join(d.Dir, "data")
	p.Start()
	var h answers
	c := connect(t, p, &h, "caller", filepath.Join(t.TempDir(), "journal"), 1)
	c.createJournal(t)
	// The node compresses events, so that a text of one letter would hardly fill the disk.
	random := make([]byte, 50_000)
	rand.NewChaCha8([32]byte{}).Read(random)
	note := hex.EncodeToString(random)
	create := func(n int) check.Outcome {
		return c.once(t.Context(), "item", "create", fmt.Sprint("fill-", n), map[string]any{
			"name": "item", "run_date_time": "2100-01-01T00:00:00Z", "function": "journal", "data": map[string]any{"note": note},
		}).Outcome
	}
	n := 0
	outcome := create(n)
	for outcome == check.Acknowledged && n < 1000 {
		n++
		outcome = create(n)
	}
	t.Logf("create %d is %s", n, outcome)
	if n < 50 || outcome != check.Unknown && outcome != check.Unavailable {
		t.Errorf("create %d is %s, want at least 50 acknowledged creates, then one that is unknown or unavailable", n, outcome)
	}
	wait.Until(t, "the node logs that the disk is full", func() bool { return strings.Contains(p.Stderr(), "the disk is full") })
	if err := d.Free(); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the failed create succeeds", func() bool { return create(n) == check.Acknowledged })
	commits := cluster.Commits(t, p.Conn())
	v := check.Log(commits)
	v.History(history.MarkReads(h.All(), commits))
	if report := v.Report("go test -run TestDiskFilledByBelfry ./testing/chaos"); report != "" {
		t.Error(report)
	}
}
