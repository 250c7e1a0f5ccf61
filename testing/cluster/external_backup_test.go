package cluster_test

import (
	"cmp"
	"crypto/rand"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// oldestNATS is the oldest release of 2.10 that is tested.
const oldestNATS = "v2.10.7"

// printingCode prints more than travels with a result, so its output is in a stream of its own.
const printingCode = "def execute(current_user, **kwargs):\n    for n in range(500):\n        print('line', n, 'of more than travels with a result')\n"

func TestBackupWithTheAccountsOfTheGuide(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	backUpWithAccounts(t, "")
}

// Belfry runs, is backed up and is restored on an older external NATS. "make nats" tries more versions.
func TestOlderNATS(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	program := cluster.QuickCuts(t)
	for _, version := range strings.Fields(cmp.Or(os.Getenv("NATS_VERSIONS"), oldestNATS)) {
		t.Run(version+" with the accounts of the guide", func(t *testing.T) { backUpWithAccounts(t, version) })
		t.Run(version+" as a cluster", func(t *testing.T) { backUpOnThreeServers(t, version, program) })
	}
}

// backUpWithAccounts backs up as the guide's admin, over NATS and HTTP, and restores on another NATS with those accounts.
func backUpWithAccounts(t *testing.T, version string) {
	startOnNewNATS := func(args ...string) (node, admin *cluster.Process) {
		url := cluster.NewNATSOf(t, version, 1, guideConfig(t)).URL()
		as := func(user string) string { return strings.Replace(url, "nats://", "nats://"+user+"@", 1) }

		node = start(cluster.NewMembersOn(t, as("node:night"), 1, append(args, "--no-exec")...).Nodes[0])
		start(node.ExecutorAt(as("e1:run"), "e1"))
		caller := *node
		caller.URL = as("admin:day")
		return node, &caller
	}
	node, admin := startOnNewNATS()
	withFiles := attachNoise(t, admin)
	run := fillForBackup(t, admin)
	acknowledged := cluster.Commits(t, node.Conn())

	file := filepath.Join(t.TempDir(), "belfry.tar")
	mustRun(t, admin, "--nats", "http://"+node.HTTP, "backup", file)
	mustRun(t, admin, "backup", "--check", file)
	wantUnread := listenToBackup(t, admin)
	mustRun(t, admin, "backup", file)
	wantUnread()
	mustRun(t, admin, "backup", "--check", file)

	node, admin = startOnNewNATS("--restore", file)
	checkBegins(t, cluster.Commits(t, node.Conn()), acknowledged)
	checkRestoredWork(t, admin, run)
	wantNoise(t, admin, withFiles)
}

// listenToResponses subscribes to all inboxes in the account of a user.
func listenToResponses(t *testing.T, admin *cluster.Process, user string) (*nats.Conn, *nats.Subscription) {
	listener := *admin
	listener.URL = strings.Replace(admin.URL, "admin:day", user, 1)
	conn := listener.Conn()

	responses, err := conn.SubscribeSync("_INBOX.>")
	if err != nil || conn.Flush() != nil {
		t.Fatal(user, "cannot subscribe", err)
	}
	return conn, responses
}

// listenToBackup returns a function to call after a backup. It wants that ada has received none of admin's responses, and
// that a caller who shares admin's account has received only encrypted chunks.
func listenToBackup(t *testing.T, admin *cluster.Process) (wantUnread func()) {
	ada, leaked := listenToResponses(t, admin, "ada:tea")
	_, responses := listenToResponses(t, admin, "admin:day")

	return func() {
		t.Helper()
		for ends := 0; ends < 2; { // events and output
			m, err := responses.NextMsg(wait.Timeout)
			if err != nil {
				t.Fatal(err)
			}
			if m.Header.Get(api.HeaderBackupEnd) != "" {
				ends++
			}
			if strings.Contains(string(m.Data), "S2sTwO") {
				t.Error("a caller in the same account can read the beginning of a stream")
			}
		}

		err := ada.Flush()
		if count, _, _ := leaked.Pending(); err != nil || count > 0 {
			t.Errorf("ada has received %d of admin's responses, want none: %v", count, err)
		}
	}
}

// backUpOnThreeServers backs up a pruned log just after the leader of its stream has died, and restores it with three replicas.
func backUpOnThreeServers(t *testing.T, version, quickCuts string) {
	external := cluster.NewNATSOf(t, version, 3, cluster.JetStream)
	p := cluster.NewMembersOn(t, external.URL(), 1).Nodes[0]
	p.Program = quickCuts
	p.Start()
	history := &cuts{t: t, nodes: []*cluster.Process{p}, client: p.Client(api.Admin)}
	history.cut()
	run := fillForBackup(t, p)

	leader := external.Server(wholeStatus(t, p.Client(api.Admin)).Stream.Leader)
	leader.Kill()
	file := filepath.Join(t.TempDir(), "belfry.tar")
	wait.Until(t, "a backup succeeds", func() bool {
		_, message, status := p.Belfry("backup", file)
		if status != 0 {
			t.Log(message)
		}
		return status == 0
	})
	if found := mustRun(t, p, "-o", "json", "backup", "--check", file); !strings.Contains(found, "first_seq") {
		t.Errorf("the check finds %s, want a pruned log", found)
	}
	p.Kill()
	for _, server := range external.Servers {
		server.Kill()
	}

	p = start(cluster.NewMembersOn(t, cluster.NewNATSOf(t, version, 3, cluster.JetStream).URL(), 1, "--restore", file).Nodes[0])
	checkRestoredWork(t, p, run)
}

// fillForBackup stores enough for several chunks, and returns the id of a run with long output.
func fillForBackup(t *testing.T, p *cluster.Process) (run string) {
	t.Helper()
	for _, name := range []string{"f", "g", "h"} {
		var noise strings.Builder // it cannot be compressed
		for noise.Len() < 200_000 {
			noise.WriteString(rand.Text())
		}
		mustRun(t, p, "function", "create", "--name", name, "--file", tempFile(t, "f.py", printingCode+"#"+noise.String()))
	}

	mustRun(t, p, "item", "create", "--name", "one", "--in", "0s", "--function", "f", "--wait")
	return regexp.MustCompile(`run_\w{26}`).FindString(mustRun(t, p, "-o", "json", "run", "list"))
}

// checkRestoredWork wants the output of a run, and that a new item runs.
func checkRestoredWork(t *testing.T, p *cluster.Process, run string) {
	t.Helper()
	if out := mustRun(t, p, "run", "logs", run); strings.Count(out, "of more than travels") != 500 {
		t.Errorf("the restored output is %s, want 500 lines", out)
	}

	mustRun(t, p, "cluster", "resume", "--overdue", "run")
	mustRun(t, p, "item", "create", "--name", "two", "--in", "0s", "--function", "g", "--wait")
	mustRun(t, p, "audit", "verify")
}
