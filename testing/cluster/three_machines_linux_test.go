package cluster_test

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// connectMachines gives each machine a network namespace, with an address from 10.0.0.1 on. Their bridge leads nowhere else.
const connectMachines = `set -e
mount -t tmpfs none /run
ip link add hub up type bridge
n=0
for machine in n1 n2 n3 worker laptop; do
	n=$((n + 1))
	ip netns add $machine
	ip link add to$n up master hub type veth peer name eth0 netns $machine
	nsenter --net=/run/netns/$machine sh -ec "ip link set lo up; ip link set eth0 up; ip addr add 10.0.0.$n/24 dev eth0"
done
echo connected
exec cat`

// copyFromFirst stands in for scp, because the machines run no sshd.
const copyFromFirst = `scp() { cp "${@/#10.0.0.1:/../n1/}"; }; `

// machines have a network and a home directory each.
type machines struct {
	t      *testing.T
	holder int // the process that keeps the namespaces
	homes  string
}

func newMachines(t *testing.T) *machines {
	t.Helper()
	if os.Getuid() != 0 {
		cluster.Missing(t, errors.New("network namespaces need root"))
	}
	cmd, errs := exec.CommandContext(t.Context(), "unshare", "--net", "--mount", "sh", "-c", connectMachines), new(logged.Log)
	cmd.Stderr = errs
	_, noInput := cmd.StdinPipe()
	out, noOutput := cmd.StdoutPipe()
	if err := errors.Join(noInput, noOutput, cmd.Start()); err != nil {
		cluster.Missing(t, err)
	}
	if !bufio.NewScanner(out).Scan() {
		cluster.Missing(t, fmt.Errorf("no network namespaces (%w): %s", cmd.Wait(), errs))
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test has killed it
	return &machines{t: t, holder: cmd.Process.Pid, homes: t.TempDir()}
}

func (m *machines) command(machine, line string) *exec.Cmd {
	m.t.Helper()
	home := filepath.Join(m.homes, machine)
	if err := os.MkdirAll(home, 0o700); err != nil {
		m.t.Fatal(err)
	}
	network := "--net=/proc/" + strconv.Itoa(m.holder) + "/root/run/netns/" + machine
	cmd := exec.CommandContext(m.t.Context(), "nsenter", network, "bash", "-c", copyFromFirst+line)
	cmd.Dir, cmd.Env = home, []string{"HOME=" + home, "PATH=" + filepath.Dir(cluster.Binary(m.t)) + ":" + os.Getenv("PATH")}
	return cmd
}

// serve starts a server, which runs until the test ends.
func (m *machines) serve(machine, line string) *logged.Log {
	m.t.Helper()
	cmd, log := m.command(machine, "exec "+line), new(logged.Log)
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		m.t.Fatal(err)
	}
	m.t.Cleanup(func() {
		if _ = cmd.Wait(); m.t.Failed() { // the end of the test has killed it
			m.t.Logf("%s logged:\n%s", machine, log)
		}
	})
	return log
}

// run runs a command until it succeeds, since a new cluster may still elect or copy.
func (m *machines) run(machine, line, input string) (out string) {
	m.t.Helper()
	wait.Until(m.t, line+" succeeds", func() bool {
		cmd, errs := m.command(machine, line), new(logged.Log)
		cmd.Stdin, cmd.Stderr = strings.NewReader(input), errs
		raw, err := cmd.Output()
		if out = string(raw); err != nil && !regexp.MustCompile("unavailable|the cluster has a problem|error: 503").MatchString(errs.String()) {
			m.t.Fatalf("%s$ %s: %v: %s%s", machine, line, err, out, errs)
		}
		return err == nil
	})
	return out
}

// machineCommand is a command of the manual, with the machine on which the reader types it.
type machineCommand struct{ machine, line string }

// onMachines gives each command to the machines that the last comment names, such as "# On n2 and n3".
func onMachines(lines []string) (commands []machineCommand) {
	var current []string
	for _, line := range lines {
		if names, isComment := strings.CutPrefix(line, "# On "); isComment {
			current = strings.Split(names, " and ")
			continue
		}

		for _, machine := range current {
			commands = append(commands, machineCommand{machine, line})
		}
	}
	return commands
}

// follow runs commands of the manual. It returns what those printed that end by themselves.
func (m *machines) follow(commands []machineCommand) (printed string) {
	m.t.Helper()
	var servers []*logged.Log
	token := ""
	for _, step := range commands {
		machine, line := step.machine, step.line
		if strings.HasPrefix(line, "belfry node ") || strings.HasPrefix(line, "belfry exec ") {
			servers = append(servers, m.serve(machine, line))
			continue
		}
		for _, log := range servers {
			wait.Until(m.t, "a server is ready", func() bool { return strings.Contains("\n"+log.String(), "\nready ") })
			line = strings.ReplaceAll(line, "FINGERPRINT", regexp.MustCompile(`sha256:\w+`).FindString(log.String()))
		}
		out := m.run(machine, line, token)
		if printed += out; strings.Contains(line, "token create") {
			token = out
		}
	}
	return printed
}

// The commands of the manual work as printed. Connections need a key or a token, and TLS. Clients refuse another Belfry's certificate.
func TestThreeNodesOnThreeMachines(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	commands := onMachines(commandsOfSection(t, "high-availability.md", "Three nodes on three machines"))
	m := newMachines(t)
	printed := m.follow(commands)
	for _, want := range []string{"tls://10.0.0.3:4222", "https://10.0.0.3:8420", ":8420/login#", "hello", "ready"} {
		if !strings.Contains(printed, want) {
			t.Errorf("the commands printed %s, want %q in it", printed, want)
		}
	}
	m.run("laptop", "belfry cluster status --http https://10.0.0.2:8420", "")

	const executor = "timeout 60 belfry exec --name other --credentials ../worker/executors.key --nats "
	open := m.serve("laptop", "belfry up --no-exec --data open --insecure --nats-addr 10.0.0.5:4222")
	wait.Until(t, "an open node is ready", func() bool { return strings.Contains(open.String(), "ready nats=nats://") })
	for line, want := range map[string]string{
		"curl -s http://10.0.0.1:8420/healthz":                                                            "HTTP request to an HTTPS server",
		"curl -s --cacert ../worker/certificate.pem https://10.0.0.1:8420/status":                         "unauthorized",
		"head -1 </dev/tcp/10.0.0.1/4222":                                                                 `"tls_required":true`,
		executor + "10.0.0.1:4222 --fingerprint " + strings.Repeat("0", 64):                               "has another fingerprint",
		executor + "10.0.0.5:4222":                                                                        "cannot be verified",
		"cp ../worker/executors.key .; timeout 60 belfry exec --data . --name other --nats 10.0.0.1:4222": "cannot be verified",
		"belfry cluster status --nats 10.0.0.5:4222":                                                      "anyone who can connect has full access",
		"belfry cluster join":                                                                             "/n1/data/cluster.key ./data-n4/",
	} {
		if out, _ := m.command("laptop", line).CombinedOutput(); !strings.Contains(string(out), want) {
			t.Errorf("%s printed %s, want %q in it", line, out, want)
		}
	}
}
