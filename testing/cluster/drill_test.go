package cluster_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// drillReader types the commands of node/manual/backup.md, with free ports in place of the printed ones.
type drillReader struct {
	t         *testing.T
	dir       string
	variables string // the lines that have set variables
	addresses map[string]string
}

// follows types the commands of a section. Each node stays running, as in a terminal of its own. It returns when all are ready.
func (r *drillReader) follows(heading string) {
	r.t.Helper()
	var nodes []*logged.Log
	for _, printed := range commandsOfSection(r.t, "backup.md", heading) {
		line := regexp.MustCompile(`127\.0\.0\.1:\d+`).ReplaceAllStringFunc(printed, r.address)
		if !strings.HasPrefix(line, "belfry ") {
			r.variables += line + "\n"
			continue
		}
		cmd, out := exec.Command("bash", "-c", r.variables+"exec "+line), new(logged.Log)
		cmd.Dir, cmd.Env = r.dir, append(os.Environ(), "PATH="+filepath.Dir(cluster.Binary(r.t))+":"+os.Getenv("PATH"))
		cmd.Stdout, cmd.Stderr = out, out
		if err := cmd.Start(); err != nil {
			r.t.Fatal(err)
		}
		if strings.HasPrefix(line, "belfry node ") {
			r.t.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
			nodes = append(nodes, out)
		} else if err := cmd.Wait(); err != nil {
			r.t.Fatalf("%s: %v: %s", line, err, out)
		}
	}
	for _, out := range nodes {
		wait.Until(r.t, "a node of the manual is ready", func() bool { return strings.Contains(out.String(), "ready nats=") })
	}
}

// commandsOfSection returns the commands of the console and sh blocks under a heading of the manual.
// Each is on one line, and the comments of sh blocks are among them.
func commandsOfSection(t *testing.T, page, heading string) (lines []string) {
	t.Helper()
	_, section, _ := strings.Cut(examples.Page(t, page), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	section = strings.ReplaceAll(section, "\\\n", "")

	for _, block := range examples.Blocks(section) {
		if block.Language == "sh" {
			lines = append(lines, strings.Split(strings.TrimSpace(block.Text), "\n")...)
		}
		for _, command := range block.Commands() {
			lines = append(lines, command.Line)
		}
	}

	if len(lines) == 0 {
		t.Fatalf("%s has no commands under %q", page, heading)
	}
	return lines
}

func (r *drillReader) address(printed string) string {
	if r.addresses[printed] == "" {
		r.addresses[printed] = port.Free(r.t, 1)[0]
	}
	return r.addresses[printed]
}

// The drill of the manual, beside a live cluster that notices nothing. Then that cluster is lost, and the restored one goes
// on with a run that waits, a rule, and output.
func TestTheDrillOfTheManual(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3)
	m.Start()
	waitSettled(t, m, 3)
	live := m.Nodes[0]
	c := m.Client(api.Admin)
	create(t, c, "waits", "import valstorm\ndef execute(current_user, **kwargs):\n    return valstorm.wait_for('go', timeout='3d').name\n")
	create(t, c, "prints", "def execute(current_user, **kwargs):\n    print('line\\n' * 4000)\n")
	mustRun(t, live, "rule", "create", "--name", "on lead", "--subject", "lead.created", "--key", "lead/{{ event.id }}", "--again", "replace", "--function", "prints")
	mustRun(t, live, "item", "create", "--name", "waits", "--key", "waits", "--in", "0s", "--function", "waits")
	mustRun(t, live, "message", "send", "lead.created", "--data", `{"id": 1}`)
	printed := runOfKey(t, live, "lead/1", "has ended", runHasEnded)
	runOfKey(t, live, "waits", "waits", func(run api.Run) bool { return run.Waiting != nil })
	load := startTrickle(t, c)

	r := &drillReader{t: t, dir: t.TempDir(), variables: "export BELFRY_NATS=" + m.URL() + "\n", addresses: map[string]string{}}
	r.follows("Back up")
	r.follows("Restore a cluster")
	restored := cluster.New(t)
	restored.URL, restored.HTTP = "nats://"+r.address("127.0.0.1:4232"), r.address("127.0.0.1:8432")
	checkHeld(t, restored, "backup")
	r.follows("Leave recovery mode")

	mustRun(t, live, "run", "cancel", "--key", "waits")
	load.stop()
	load.ended.Wait()
	waitEnded(t, c)
	st := wholeStatus(t, c)
	if st.Hold != nil || st.LastBackup == 0 || len(st.Nodes) != 3 || st.Items[api.Completed] != load.made+1 {
		t.Errorf("the live cluster has the status %+v, want no hold, a backup, three nodes and %d completed items", st, load.made+1)
	}
	cluster.Judge(t, m.Conn())
	for _, p := range m.Nodes {
		p.Kill()
	}

	mustRun(t, restored, "run", "signal", "--key", "waits", "go")
	mustRun(t, restored, "message", "send", "lead.created", "--data", `{"id": 2}`)
	for _, key := range []string{"waits", "lead/2"} {
		if run := runOfKey(t, restored, key, "has ended", runHasEnded); run.Status != api.Completed {
			t.Errorf("the run of %s has ended as %+v", key, run)
		}
	}
	checkLongOutput(t, restored.Client(api.Admin), printed.ID)
	cluster.Report(t, check.Log(cluster.Commits(t, restored.Conn())))
}

// checkLongOutput checks that a run has more output than its event holds.
func checkLongOutput(t *testing.T, c *client.Client, run string) {
	t.Helper()
	var logs api.RunLogs
	var err error
	wait.Until(t, "the stream of outputs has a leader", func() bool {
		logs, err = c.RunLogs(wait.Context(t), run)
		return !strings.HasSuffix(logs.Missing, "cannot be read now")
	})
	if err != nil || len(logs.Lines) < 1000 {
		t.Errorf("the output of an earlier run has %d lines, want at least 1000: %v", len(logs.Lines), err)
	}
}
