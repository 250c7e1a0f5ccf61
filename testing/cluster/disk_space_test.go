package cluster_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// onDisk prepares a single node on a disk of its own.
func onDisk(t *testing.T, megabytes int64) (*cluster.Disk, *cluster.Process) {
	t.Helper()
	disk, err := cluster.NewDisk(t, megabytes)
	if err != nil {
		cluster.LeftOut("cluster: "+t.Name(), err)
		t.Skip(err)
	}
	p := cluster.New(t)
	p.Dir = filepath.Join(disk.Dir, "data")
	return disk, p
}

// fillExcept fills a disk except for some megabytes.
func fillExcept(t *testing.T, disk *cluster.Disk, megabytes int64) {
	t.Helper()
	var fs syscall.Statfs_t
	if err := syscall.Statfs(disk.Dir, &fs); err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(disk.Ballast(), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	err = syscall.Fallocate(int(f.Fd()), 0, 0, int64(fs.Bavail)*fs.Bsize-megabytes<<20)
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
}

// A node starts with 600 MiB of free space, although the output of functions may take 1 GiB.
func TestNodeStartsWithLittleFreeSpace(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	disk, p := onDisk(t, 12<<10)
	p.Start() // with enough space for all output
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	fillExcept(t, disk, 600)
	p.Start()
	create(t, p.Client(api.Admin), "f", "def execute(current_user, **kwargs):\n    return 1\n")
}

// A node on a full disk refuses new records with "disk full", and still stores the results of runs. It accepts
// records again once there is space, even after the disk was completely full.
func TestSingleNodeRecoversFromAFullDisk(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	disk, p := onDisk(t, 256)
	p.Start()
	c := p.Client(api.Admin)
	g := newGate(t)
	create(t, c, "gate", gateCode)
	g.createItem(c, 0, "")
	g.waitBegun(0, 1)
	full := func(err error) bool {
		refused := new(api.Error)
		return errors.As(err, &refused) && refused.Code == api.Unavailable && strings.Contains(refused.Message, "disk full")
	}
	_, err := c.Users().Create(t.Context(), api.UserInput{ID: "before"})
	if err != nil {
		t.Fatal(err)
	}

	fillExcept(t, disk, 8)
	users := 0
	wait.Until(t, "a create fails", func() bool { // the scheduler learns of a measurement later than /readyz does
		users++
		_, err = c.Users().Create(t.Context(), api.UserInput{ID: fmt.Sprint("during", users)})
		return err != nil
	})
	if !full(err) {
		t.Errorf("a create on a full disk: got %v, want the error disk full", err)
	}
	if status, body := readyz(t, p); status != http.StatusServiceUnavailable || !strings.Contains(body, "disk full") {
		t.Errorf("/readyz answers %d %s, want 503 and disk full", status, body)
	}
	if u, err := c.Users().Get(t.Context(), "before"); err != nil || u.ID != "before" {
		t.Errorf("a read on a full disk: %+v, %v", u, err)
	}
	if status, err := p.Status(t.Context()); err != nil || !strings.Contains(strings.Join(status.Problems, "\n"), "disk full") {
		t.Errorf("the problems in cluster.status are %q, want disk full: %v", status.Problems, err)
	}
	g.open("")
	wait.Until(t, "the result of the run is stored", func() bool {
		i, err := c.Items().Get(t.Context(), itemID(0))
		return err == nil && i.Status == api.Completed
	})
	if err := disk.Free(); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the node accepts records after space was freed", func() bool {
		_, err := c.Users().Create(t.Context(), api.UserInput{ID: "after"})
		return err == nil
	})

	// The disk becomes completely full at once, while a client writes.
	if _, err := c.Triggers().Create(t.Context(), api.TriggerInput{Name: new("tick"), CronSchedule: new("* * * * * *"), Function: &api.RefInput{IDOrName: "gate"}, Overlap: new("allow")}); err != nil {
		t.Fatal(err)
	}
	var failed error
	for n := 0; failed == nil; n++ {
		if n == 5 {
			if err := disk.Fill(); err != nil {
				t.Fatal(err)
			}
		}
		_, failed = c.Items().Create(t.Context(), api.ItemInput{
			ID: itemID(1 + n), Name: new("i"), RunDateTime: new("2100-01-01T00:00:00Z"), Function: &api.RefInput{IDOrName: "gate"},
			Data: []byte(`{"note": "` + strings.Repeat("x", 100_000) + `"}`),
		})
	}
	t.Log(failed)
	if !full(failed) { // events that wait for space block reads
		wait.Until(t, "a read on a completely full disk fails with disk full", func() bool {
			_, err := c.Items().List(t.Context(), api.ItemList{})
			return full(err)
		})
	}
	if _, err := c.Users().Create(t.Context(), api.UserInput{ID: "without"}); !full(err) {
		t.Errorf("a create on a completely full disk: got %v, want the error disk full", err)
	}
	if err := disk.Free(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(p.Stderr())
		}
	})
	wait.Until(t, "the node accepts records again after space was freed", func() bool {
		_, err := c.Users().Create(t.Context(), api.UserInput{ID: "again"})
		return err == nil
	})
	cluster.Report(t, cluster.Judge(t, p.Conn()))
	if err := p.Stop(); err != nil {
		t.Errorf("the node ends with %v, want exit status 0: %s", err, p.Stderr())
	}
	p.Start()
	cluster.Report(t, cluster.Judge(t, p.Conn()))
	t.Log(p.Stderr())
}

// A leader whose disk is almost full hands over. It may lead again once there is space, without a restart.
func TestALeaderWithAFullDiskHandsOver(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	disk, err := cluster.NewDisk(t, 256)
	if err != nil {
		cluster.LeftOut("cluster: "+t.Name(), err)
		t.Skip(err)
	}
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Nodes[2].On(disk)
	m.Start()
	waitSettled(t, m, 3)
	moveLeadTo(t, m, m.Nodes[2])
	fillExcept(t, disk, 10)
	c, full := m.Nodes[0].Client(api.Admin), m.Nodes[2].Client(api.Admin)
	users := 0
	wait.Until(t, "another node leads", func() bool {
		users++
		if _, err := full.Users().Create(wait.Context(t), api.UserInput{ID: fmt.Sprint("u", users)}); err != nil {
			t.Errorf("a create at the full node fails although the other nodes have space: %v", err)
		}
		status, err := c.ClusterStatus(t.Context())
		return err == nil && status.Leader != "" && status.Leader != m.Nodes[2].Name && status.Nodes[2].Alive
	})
	if _, err := full.Users().Create(wait.Context(t), api.UserInput{ID: "ada"}); err != nil {
		t.Errorf("a create at the full node fails although the other nodes have space: %v", err)
	}
	named := "node " + m.Nodes[2].Name + ": disk full"
	for _, p := range m.Nodes { // each learns of it with a heartbeat
		asked := p.Client(api.Admin)
		wait.Until(t, "cluster.status of "+p.Name+" has the problem "+named, func() bool {
			status, err := asked.ClusterStatus(t.Context())
			return err == nil && strings.Contains(strings.Join(status.Problems, "\n"), named)
		})
	}
	wait.Until(t, "another node is ready, and names the full one", func() bool {
		status, body := readyz(t, m.Nodes[0])
		return status == http.StatusOK && strings.Contains(body, named)
	})
	wait.Until(t, "the full node is not ready", func() bool {
		status, body := readyz(t, m.Nodes[2])
		return status == http.StatusServiceUnavailable && strings.Contains(body, "disk full")
	})
	if err := disk.Free(); err != nil {
		t.Fatal(err)
	}
	moveLeadTo(t, m, m.Nodes[2])
	cluster.Report(t, cluster.Judge(t, m.Conn()))
}
