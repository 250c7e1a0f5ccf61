package cluster_test

import (
	"bytes"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// checkHeld checks that status and /readyz say that a Belfry holds.
func checkHeld(t *testing.T, p *cluster.Process, reason string) {
	t.Helper()
	if st := wholeStatus(t, p.Client(api.Admin)); st.Hold == nil || st.Hold.Reason != reason {
		t.Errorf("the status has the hold %+v, want one with the reason %s", st.Hold, reason)
	}
	wait.Until(t, "/readyz says that it holds", func() bool {
		code, text := readyz(t, p)
		return code == http.StatusOK && strings.Contains(text, "cluster resume")
	})
}

// checkBegins checks that a log begins with the commits of another.
func checkBegins(t *testing.T, log, with []check.Commit) {
	t.Helper()
	same := func(a, b check.Commit) bool {
		return a.Seq == b.Seq && a.Subject == b.Subject && bytes.Equal(a.Body, b.Body)
	}
	if len(log) < len(with) || !slices.EqualFunc(log[:len(with)], with, same) {
		t.Errorf("the log of %d commits does not begin with the %d that were acknowledged", len(log), len(with))
	}
}

// killAfter runs a command of the program, and kills it some time after its start.
func killAfter(t *testing.T, later time.Duration, args ...string) (finished bool) {
	t.Helper()
	var message strings.Builder
	cmd := exec.Command(cluster.Binary(t), args...)
	cmd.Stderr = &message
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer time.AfterFunc(later, func() { _ = cmd.Process.Kill() }).Stop() // real processes, real time
	err := cmd.Wait()
	if cmd.ProcessState.ExitCode() > 0 {
		t.Fatalf("belfry %v has failed by itself: %v: %s", args, err, &message)
	}
	return err == nil
}

// Backup and restore are killed later and later, until they finish. A killed backup leaves no file of its name, and a killed
// restore nothing that starts. INIT_ITEMS makes the steps small.
func TestBackupAndRestoreSurviveKills(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	live, journal := start(cluster.New(t)), filepath.Join(t.TempDir(), "journal")
	c := live.Client(api.Admin)
	create(t, c, "journal", journalCode)
	items := setting.Number(t, "INIT_ITEMS", 2000)
	queueMany(t, c, items, journal)
	acknowledged := cluster.Commits(t, live.Conn())
	next := func(later time.Duration) time.Duration { return later * 2 }
	if os.Getenv("INIT_ITEMS") != "" {
		next = func(later time.Duration) time.Duration { return later * 11 / 10 }
	}

	file, kills := filepath.Join(t.TempDir(), "belfry.tar"), 0
	for later := 10 * time.Millisecond; !killAfter(t, later, "--nats", live.URL, "backup", file); later = next(later) {
		if _, err := os.Stat(file); err == nil {
			break // the kill came after the rename: the restore proves the file
		}
		kills++
	}
	restored := cluster.New(t)
	for later := 10 * time.Millisecond; !killAfter(t, later, "restore", file, "--data", restored.Dir); later = next(later) {
		is := identityOf(t, restored.Dir)
		if is.Origin != "" && is.Restoring == "" {
			break // the kill came after the last step
		}
		if kills++; is.Origin == "" {
			continue // the directory is still empty
		}
		if message := restored.StartError(2); !strings.Contains(message, "run that command again") {
			t.Errorf("after a kill at %v, belfry up says %s", later, message)
		}
	}
	t.Logf("%d kills", kills)
	if _, message, status := live.Belfry("restore", file, "--data", restored.Dir); status != 2 || !strings.Contains(message, "a restore replaces nothing") {
		t.Errorf("a second restore ends with %d: %s", status, message)
	}
	restored.Start()
	checkHeld(t, restored, "backup")
	checkBegins(t, cluster.Commits(t, restored.Conn()), acknowledged)
	cluster.Judge(t, restored.Conn())
	if st := wholeStatus(t, restored.Client(api.Admin)); st.Items[api.Queued] != items {
		t.Errorf("the restored node has the items %v, want %d Queued", st.Items, items)
	}

	cut, dir := tempFile(t, "cut.tar", string(readFile(t, file)[:2000])), filepath.Join(t.TempDir(), "data")
	if _, message, status := live.Belfry("restore", cut, "--data", dir); status != 2 || !strings.Contains(message, "is truncated or modified") {
		t.Errorf("the restore of a cut file ends with %d: %s", status, message)
	}
	if _, err := os.Stat(dir); err == nil {
		t.Error("the restore of a cut file has made the directory")
	}
}

// A node sends two backups at a time, and notices only after some seconds that their callers have died.
func TestABackupFollowsTwoThatWereKilled(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := start(cluster.New(t))
	c, nc := p.Client(api.Admin), p.Conn()
	for range 2 {
		inbox := nc.NewInbox()
		if _, err := nc.SubscribeSync(inbox); err != nil { // it takes the first chunk, and asks for no more
			t.Fatal(err)
		}
		if err := nc.Flush(); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Ask(wait.Context(t), "cluster", "backup", api.Backup{Stream: api.BackupEvents, To: inbox}); err != nil {
			t.Fatal(err)
		}
	}
	mustRun(t, p, "backup", filepath.Join(t.TempDir(), "belfry.tar"))
}

// All three members lose their power, and two their disks. The stream's files of the third have lost their end, as they are
// not synced. Its backup has all acknowledged events anyway, and founds a new cluster.
func TestOneSurvivorFoundsANewCluster(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3)
	m.Start()
	c := m.Client(api.Admin)
	create(t, c, "journal", journalCode)
	queueMany(t, c, 300, "unused") // a large commit, which the Raft log has compressed
	for n := range 10 {
		createWithRetry(t, c, n, time.Now().Add(time.Hour), "unused")
	}
	acknowledged := cluster.Commits(t, m.Conn())
	survivor := m.Nodes[2]
	wait.Until(t, "the survivor has received the last item", func() bool {
		return bytes.Contains(readFile(t, firstBlock(t, survivor)), []byte(itemID(9)))
	})
	for _, p := range m.Nodes {
		p.Kill()
	}
	editFile(t, firstBlock(t, survivor), func(content []byte) []byte { return content[:len(content)/3] })
	before, file := cluster.Fingerprint(t, filepath.Join(survivor.Dir, "nats")), filepath.Join(t.TempDir(), "survivor.tar")
	mustRun(t, survivor, "backup", file, "--data", survivor.Dir)
	if changed := cluster.Changed(before, cluster.Fingerprint(t, filepath.Join(survivor.Dir, "nats"))); len(changed) > 0 {
		t.Errorf("the backup has changed %v", changed)
	}

	again := cluster.NewMembers(t, 3, "--no-exec")
	again.Nodes[1].Args = []string{"--no-exec", "--restore", file}
	again.Start()
	checkHeld(t, again.Nodes[0], "backup")
	checkBegins(t, cluster.Commits(t, again.Conn()), acknowledged)
	cluster.Judge(t, again.Conn())
	if bytes.Equal(readFile(t, filepath.Join(again.Nodes[1].Dir, "executors.key")), readFile(t, filepath.Join(survivor.Dir, "executors.key"))) {
		t.Error("the new cluster admits the executors of the former one")
	}
}

// heldItem creates an item that is due, and checks that a hold keeps it from running. It returns its journal.
func heldItem(t *testing.T, c *client.Client, overdue int) (journal string) {
	t.Helper()
	journal = filepath.Join(t.TempDir(), "journal")
	createWithRetry(t, c, 1, time.Now().Add(-time.Minute), journal)
	wait.Until(t, "the hold counts only older items, and an executor is free", func() bool {
		st, err := c.ClusterStatus(t.Context())
		return err == nil && st.Hold != nil && st.Hold.Runs == overdue && st.Items[api.Queued] == overdue+1 && len(st.Executors) > 0
	})
	return journal
}

func TestACopiedDirectoryIsHeld(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, "--hold")
	if message := p.StartError(2); !strings.Contains(message, "so it cannot start in recovery mode") {
		t.Errorf("without a node, --hold says %s", message)
	}
	p.Args = nil
	p.Start()
	c := p.Client(api.Admin)
	create(t, c, "journal", journalCode)
	mustRun(t, p, "rule", "create", "--name", "any", "--subject", "a.b", "--function", "journal") // the judge must not take a skip for its work
	p.Kill()
	p.Args = []string{"--no-exec"}
	p.Start()
	skipped := filepath.Join(t.TempDir(), "journal")
	createWithRetry(t, c, 2, time.Now().Add(-time.Minute), skipped)
	p.Kill()
	p.Args = []string{"--hold"}
	p.Start()
	checkHeld(t, p, "copy")
	journal := heldItem(t, c, 1)
	mustRun(t, p, "cluster", "resume", "--overdue", "skip")
	waitEnded(t, c)
	if v := cluster.Judge(t, p.Conn()); v.Counts()["Canceled"] != 1 || len(cluster.Journal(t, skipped)) > 0 || len(cluster.Journal(t, journal)) != 1 {
		t.Errorf("the items ended as %v, want the old one Canceled without a run, and the new one run", v.Counts())
	}
}

// The only node on an external NATS loses its directory. A new one adopts the streams, but not while the former runs. A
// restore on the same NATS needs another prefix.
func TestAdoptionOfTheStreamsOnAnExternalNATS(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	external := cluster.NewNATS(t, 1, cluster.JetStream)
	node := func(args ...string) *cluster.Process {
		return cluster.NewMembersOn(t, external.URL(), 1, args...).Nodes[0]
	}
	refused := func(p *cluster.Process, want string) {
		t.Helper()
		if message := p.StartError(1); !strings.Contains(message, want) {
			t.Errorf("belfry node %v says %s, want %q", p.Args, message, want)
		}
	}
	heir := node("--adopt")
	refused(heir, "there is no stream")
	lost := start(node())
	c := lost.Client(api.Admin)
	create(t, c, "journal", journalCode)
	file := filepath.Join(t.TempDir(), "belfry.tar")
	mustRun(t, lost, "backup", file)
	refused(heir, "a Belfry runs on stream")
	identity(t, heir.Dir, `{"mode":"clustered","node":"n1","format":3,"instance":"01KAQ3V9M2Z8Y4T6R1W5X7C0DE","external":true,"origin":"adopted","restoring":"01KAQ3V9M2Z8Y4T6R1W5X7C0DF"}`)
	refused(heir, "a Belfry runs on stream") // also after a start that was killed before it had looked
	refused(node("--restore", file), "a restore replaces nothing")
	drill := start(node("--restore", file, "--prefix", "drill", "--no-exec"))
	if out := mustRun(t, drill, "--prefix", "drill", "function", "list"); !strings.Contains(out, "journal") {
		t.Errorf("the Belfry with another prefix has the functions\n%s", out)
	}
	if err := lost.Stop(); err != nil {
		t.Fatal(err)
	}

	refused(node(), "--adopt")
	heir.Start()
	checkHeld(t, heir, "adopted")
	journal := heldItem(t, c, 0)
	mustRun(t, heir, "cluster", "resume", "--overdue", "run")
	waitEnded(t, c)
	heir.Kill()
	heir.Start() // with the same flags
	if st := wholeStatus(t, c); st.Hold != nil || cluster.Journal(t, journal)[itemID(1)] != 1 {
		t.Errorf("after a restart the hold is %+v and the items are %v; want no hold, and one run", st.Hold, st.Items)
	}
	cluster.Judge(t, heir.Conn())
	refused(lost, "stream "+cluster.Stream)
}
