package cluster_test

import (
	"bufio"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// withWheel prepares a Python that has the wheel of belfry sdk, and whose clients ask the node.
func withWheel(t *testing.T, p *cluster.Process, args ...string) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "python3", append([]string{"-B"}, args...)...)
	cmd.Env = append(os.Environ(), "PYTHONPATH="+strings.TrimSpace(mustRun(t, p, "sdk", t.TempDir())), "BELFRY_HTTP=http://"+p.HTTP)
	cmd.Stderr = t.Output()
	return cmd
}

// prints runs a command, which must end in time.
func prints(t *testing.T, cmd *exec.Cmd, want string) {
	t.Helper()
	var out strings.Builder
	cmd.Stdout = &out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer time.AfterFunc(wait.Timeout, func() { _ = cmd.Process.Kill() }).Stop() // it may have ended
	if err := cmd.Wait(); err != nil || out.String() != want {
		t.Errorf("got %q, %v, want %q", out.String(), err, want)
	}
}

// The items have no ids of their own, so only the request id keeps a repeated create from storing a second one.
func TestPythonClientsKill9(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const kills = 3
	between := setting.Number(t, "KILL9_ITEMS", 50) // of each client, before each kill and after the last
	p := cluster.New(t)
	p.Start()
	create(t, p.Client(api.Admin), "nothing", "def execute(current_user, **data): pass")
	creators := withWheel(t, p, "testdata/creators.py")
	input, _ := creators.StdinPipe() // they fail only after Start
	output, _ := creators.StdoutPipe()
	if err := creators.Start(); err != nil {
		t.Fatal(err)
	}

	acknowledged, since, killed := map[string]bool{}, map[string]int{}, 0
	for lines := bufio.NewScanner(output); lines.Scan(); {
		name, id, _ := strings.Cut(lines.Text(), " ")
		kind, _, _ := strings.Cut(name, "-")
		acknowledged[id] = true
		if since[kind]++; min(since["Client"], since["AsyncClient"]) < between {
			continue
		}
		if clear(since); killed == kills {
			_ = input.Close() // it may be closed already
			continue
		}
		killed++
		p.Kill()
		p.Start()
	}
	if err := creators.Wait(); err != nil {
		t.Fatal(err)
	}

	v, stored := cluster.Judge(t, p.Conn()), map[string]bool{}
	for id := range v.Items {
		stored[id] = true
	}
	if !maps.Equal(stored, acknowledged) || v.Openings != kills+1 {
		t.Errorf("%d items are stored and %d acknowledged, with %d starts; want the same items and %d starts", len(stored), len(acknowledged), v.Openings, kills+1)
	}
	t.Logf("stored %d, acknowledged %d, kills %d", len(stored), len(acknowledged), killed)
}

func TestAReadOfAsyncClientDoesNotWaitBehindTenWaits(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	prints(t, withWheel(t, p, "testdata/waits.py"), "timeout\n[0, 1, 2, 3, 4, 5, 6, 7, 8, 9]\n10\n10\norder/7\n[1]\n")
}

func TestPythonClientsCheckTheCertificate(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, "--no-exec", "--login")
	p.HTTP = "LOCALHOST" + p.HTTP[strings.LastIndexByte(p.HTTP, ':'):] // in capitals, the node takes it for an address that others can reach
	p.Start()
	printed := regexp.MustCompile(`sha256:[0-9a-f]{64}`)
	wait.Until(t, "the node prints its fingerprint", func() bool { return printed.MatchString(p.Stderr()) })
	cmd := withWheel(t, p, "testdata/trust.py", printed.FindString(p.Stderr()), filepath.Join(p.Dir, credential.CertificateFile))
	cmd.Env = append(cmd.Env, "BELFRY_HTTP=https://"+p.HTTP, "BELFRY_TOKEN="+p.Token(api.Admin))
	prints(t, cmd, "admin admin admin admin invalid invalid invalid invalid unauthorized unauthorized invalid invalid ")
}

func TestOneClientEnqueuesFromThreadsAndForkedProcesses(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := start(cluster.New(t))
	prints(t, withWheel(t, p, "testdata/enqueue.py"), "['admin', {'name': 1}]\n['ada', {}]\n[True, True, True] 62\n1\n")
}
