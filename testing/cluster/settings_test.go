package cluster_test

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// restartWith stops a node, and starts it with other flags.
func restartWith(t *testing.T, p *cluster.Process, args ...string) {
	t.Helper()
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}

	p.Args = args
	p.Start()
}

func TestTheStatusNamesAMemberWithOtherSettings(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	good, odd, old := m.Nodes[0], m.Nodes[1], m.Nodes[2]
	good.Args = []string{"--no-exec", "--url", "https://belfry.example.com"}
	old.Args = good.Args
	old.Program = cluster.LastRelease(t)
	m.Start()

	wait.Until(t, "the check fails, and names n2 but not the member of the earlier release", func() bool {
		out, _, status := odd.Belfry("cluster", "status", "--check")
		return status == 1 && strings.Contains(out, "node n2 differs from node n1 in --url (n2 has none, n1 has https://belfry.example.com)") &&
			!strings.Contains(out, "node n3 differs") && !strings.Contains(out, "settings of node n3")
	})

	// The remedy works, even if the odd member answers.
	var shown string
	wait.Until(t, "cluster join shows the URL", func() bool {
		shown = regexp.MustCompile(`--url .*`).FindString(mustRun(t, odd, "cluster", "join"))
		return shown != ""
	})
	restartWith(t, odd, strings.Fields(shown)...)
	wait.Until(t, "the check passes", func() bool {
		_, _, status := good.Belfry("cluster", "status", "--check")
		return status == 0
	})

	if _, note, status := old.Belfry("cluster", "join"); status != 0 {
		t.Errorf("cluster join fails at a member of the earlier release: %s", note)
	}
}

func TestTheHintsForJoiningOnAnExternalNATSWork(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	url := cluster.NewNATSOf(t, "", 1, guideConfig(t)).URL()
	as := func(user string) string { return strings.Replace(url, "nats://", "nats://"+user+"@", 1) }

	first := cluster.NewMembersOn(t, as("node:night"), 1, "--executors-key", "executors.key").Nodes[0]
	if got := first.StartError(2); !strings.Contains(got, "leave it out") {
		t.Errorf("--executors-key is refused with %q, want the remedy", got)
	}
	first.Args = []string{"--no-exec"}
	first.Start()

	admin := *first
	admin.URL = as("admin:day")
	command, notes, _ := admin.Belfry("cluster", "join")
	if !strings.Contains(notes, "replace PASSWORD") || strings.Contains(command, "night") {
		t.Fatalf("got %s%s, want a note in place of the password", notes, command)
	}

	// Other tests may take the printed ports.
	free := port.Free(t, 2)
	args := strings.Fields(strings.Replace(command, "PASSWORD", "night", 1))[1:]
	args[slices.Index(args, "--http-addr")+1] = free[0]
	args[slices.Index(args, "--raft-addr")+1] = free[1]

	second := exec.CommandContext(t.Context(), cluster.Binary(t), args...)
	second.Dir = t.TempDir()
	if err := second.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = second.Wait() }) // the test's context kills it

	wait.Until(t, "the new node is ready", func() bool { return readiness(&cluster.Process{HTTP: free[0]}) == http.StatusOK })
}

func TestAWrongAdvertisedHostIsRefused(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	last := m.Nodes[2]
	if err := last.Stop(); err != nil {
		t.Fatal(err)
	}

	_, firstPort, _ := net.SplitHostPort(m.Nodes[0].Raft)
	for want, args := range map[string][]string{
		"does not resolve here": {"--advertise", "belfry..invalid"}, // Go asks no DNS server for such a name
		"leads to node n1":      {"--advertise", "127.0.0.1", "--raft-addr", "127.0.0.3:" + firstPort},
	} {
		last.Args = append(args, "--no-exec", "--insecure")
		if got := last.StartError(1); !strings.Contains(got, want) || !strings.Contains(got, "--allowed-host") {
			t.Errorf("%s: got %q, want %q and the remedy", args, got, want)
		}
	}

	// An address at which nothing answers may be right behind a port mapping.
	last.Args = []string{"--no-exec", "--advertise", "127.0.0.4"}
	if err := last.Begin(); err != nil {
		t.Fatal(err)
	}
	waitLogged(t, last, "restart no other member until it is ready")
	last.Kill()

	last.Args = []string{"--no-exec", "--allowed-host", "belfry.prod.svc"}
	last.Start()
	waitSettled(t, m, 3)
}

// direct returns a caller of a node with Belfry's own certificate, who knows it under a name.
func direct(t *testing.T, node *cluster.Process, name string) proxied {
	authority, _ := os.ReadFile(filepath.Join(node.Dir, credential.CertificateFile))
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)

	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, ServerName: name}, DisableKeepAlives: true}}
	return proxied{t, client, "https://" + node.HTTP, node.Token(api.Admin)}
}

func TestTheHintForAnUnknownHostWorks(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const host = "belfry.prod.svc"
	node := cluster.New(t)
	node.Args = []string{"--no-exec", "--http-addr", cluster.Distant(node.HTTP)}
	node.Start()

	refusal := direct(t, node, "localhost").wants(http.StatusForbidden, "/api/item/list", "{}", "Host", host)
	hint := regexp.MustCompile(`start the node with (\S+) ([\w.]+)`).FindStringSubmatch(refusal)
	restartWith(t, node, append(node.Args, hint[1:]...)...)

	direct(t, node, host).wants(http.StatusOK, "/api/item/list", "{}", "Host", host)
}

func TestLinksBelowThePathOfAURLWork(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	node := cluster.New(t, "--no-exec")
	site := "http://" + node.HTTP
	node.Args = append(node.Args, "--url", site+"/belfry")
	node.Start()
	waitLogged(t, node, "cannot work below the path of --url")

	below := proxied{t: t, client: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}, url: site + "/belfry"}
	hook, _ := below.createHook()
	below.wants(http.StatusOK, hook, "{}")

	stripped := proxied{t: t, client: below.client, url: site}
	stripped.wants(http.StatusOK, hook, "{}")

	below.client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	for path, want := range map[string]string{"": "/", "/runs/run_1?tab=log": "/runs/run_1?tab=log", "//other.example": "/other.example", `/%5Cother.example`: "/%5Cother.example"} {
		response, err := below.client.Get(below.url + path)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if got := response.Header.Get("Location"); got != want {
			t.Errorf("GET %s leads to %q, want %q", path, got, want)
		}
	}

	// The remedy ends the warning.
	restartWith(t, node, "--no-exec", "--url", site)
	if strings.Contains(node.Stderr(), "--url") {
		t.Errorf("without the path, the node logs %s", node.Stderr())
	}
}

// imageCheck runs the health check of the Dockerfile against a node.
func imageCheck(t *testing.T, node *cluster.Process) error {
	file, _ := os.ReadFile("../../node/deploy/Dockerfile")
	line := regexp.MustCompile(`HEALTHCHECK .* CMD (.*)`).FindSubmatch(file)[1]

	var words []string
	if err := json.Unmarshal([]byte(strings.ReplaceAll(string(line), "127.0.0.1:8420", node.HTTP)), &words); err != nil {
		t.Fatal(err)
	}
	return exec.Command(words[0], words[1:]...).Run()
}

// probe connects as a load balancer does: it sends nothing, and ends with a FIN or with a reset.
func probe(t *testing.T, addr string, reset bool) {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	if tcp := conn.(*net.TCPConn); reset {
		tcp.SetLinger(0)
	} else {
		tcp.CloseWrite()
		io.Copy(io.Discard, conn)
	}
}

func TestHealthChecksLogNothing(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	plain := cluster.New(t, "--no-exec")
	plain.Start()

	m := cluster.NewMembers(t, 3)
	m.WriteNewKey()
	for _, p := range m.Nodes {
		p.Args = []string{"--no-exec", "--http-addr", cluster.Distant(p.HTTP), "--nats-addr", cluster.Distant(p.Addresses()[2])}
	}
	m.Start()

	for _, node := range []*cluster.Process{plain, m.Nodes[0]} {
		before := len(node.Stderr())
		for _, addr := range node.Addresses() {
			if addr != "" {
				probe(t, addr, true)
				probe(t, addr, false)
			}
		}
		if err := imageCheck(t, node); err != nil {
			t.Errorf("the image's check fails: %v", err)
		}

		if err := node.Stop(); err != nil { // it writes all of its log
			t.Fatal(err)
		}
		if lines := regexp.MustCompile(`(?i).*(handshake|connection|TLS).*`).FindAllString(node.Stderr()[before:], -1); len(lines) > 0 {
			t.Errorf("the checks have logged %q", lines)
		}
		if imageCheck(t, node) == nil {
			t.Error("the image's check passes without a node")
		}
	}
}
