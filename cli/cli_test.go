package cli

import (
	"bytes"
	"errors"
	"io"
	"net"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
)

// run runs belfry with the arguments, and returns its exit status, standard output and standard error.
func run(t *testing.T, args ...string) (status int, out, errs string) {
	t.Helper()
	var o, e bytes.Buffer
	status = mainOnTestDay(t, args, strings.NewReader(""), &o, &e)
	return status, o.String(), e.String()
}

// walk calls visit for each command and subcommand, with the names that lead to it.
func walk(commands []*cli.Command, path []string, visit func(*cli.Command, []string)) {
	for _, c := range commands {
		here := append(slices.Clone(path), c.Name)
		visit(c, here)
		walk(c.Subcommands, here, visit)
	}
}

// The help of each command has an example that the command line accepts.
func TestEveryCommandHasAValidExample(t *testing.T) {
	setting.Long(t)
	app := cmdkit.NewApp((&terminal.Terminal{}), version(), commands())
	check := func(text string, path []string) {
		for _, line := range []string{"--help", "-h"} {
			status, out, errs := run(t, append(slices.Clone(path), line)...)
			if status != cmdkit.ExitDone || errs != "" || !strings.Contains(out, "Example:\n   ") {
				t.Errorf("%v %s: status %d, standard error %q, help %q", path, line, status, errs, out)
			}
		}
		examples := 0
		for line := range strings.Lines(text) {
			if _, rest, found := strings.Cut(line, "belfry "); found && !strings.Contains(line, "<(") {
				examples++
				rest, _, _ = strings.Cut(rest, " | ")
				if _, err := cmdkit.Arrange(app, append([]string{"belfry"}, words(rest)...)); err != nil {
					t.Errorf("%v: the example %q is invalid: %v", path, line, err)
				}
			}
		}
		if examples == 0 && !slices.Contains(path, "completion") {
			t.Errorf("%v has no example", path)
		}
	}
	check(app.Description, nil)
	walk(app.Commands, nil, func(c *cli.Command, path []string) { check(c.Description, path) })
}

// help, --help and -h work at any place of the command line.
func TestHelpAtAnyPlace(t *testing.T) {
	_, want, _ := run(t, "item", "create", "--help")
	for _, line := range []string{"help item create", "item help create", "--help item create", "item --help create", "item create --name x --help", "-o json item create -h"} {
		status, got, errs := run(t, strings.Fields(line)...)
		if line == "--help item create" || line == "item --help create" {
			if status != cmdkit.ExitDone || !strings.Contains(got, "Example:") || errs != "" {
				t.Errorf("%s: got status %d, output %q, standard error %q, want a help text", line, status, got, errs)
			}
			continue
		}
		if status != cmdkit.ExitDone || got != want || errs != "" {
			t.Errorf("%s: got status %d, output %q, standard error %q, want the help of item create", line, status, got, errs)
		}
	}
	if status, out, errs := run(t); status != cmdkit.ExitDone || !strings.Contains(out, "Commands:") || errs != "" {
		t.Errorf("without arguments: got status %d, output %q, standard error %q, want the help of belfry", status, out, errs)
	}
}

func TestVersion(t *testing.T) {
	defer func(linked string) { commit = linked }(commit)
	commit = "1c2c33a.2026-12-21" // as the linker sets it
	for _, args := range [][]string{{"--version"}, {"-v"}, {"item", "list", "--version"}} {
		status, out, errs := run(t, args...)
		if status != cmdkit.ExitDone || out != "belfry version 0.8.0-dev+1c2c33a.2026-12-21 ("+runtime.Version()+")\n" || errs != "" {
			t.Errorf("%v: got status %d, output %q, standard error %q, want the version and the commit", args, status, out, errs)
		}
	}
}

// If Belfry cannot be reached, the command fails with one line that says "unavailable".
func TestNoServer(t *testing.T) {
	setting.Long(t)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() { // a server that is not a NATS server
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			_, _ = io.WriteString(conn, "220 mail.example.com\r\n")
			_ = conn.Close()
		}
	}()
	for _, url := range []string{"nats://127.0.0.1:1", "nats://" + l.Addr().String(), "nats://[", "http://127.0.0.1:1"} {
		status, out, errs := run(t, "--nats", url, "item", "list")
		if status != cmdkit.ExitFailed || out != "" || strings.Count(errs, "\n") != 1 || !strings.HasPrefix(errs, "belfry: unavailable: ") {
			t.Errorf("%s: got status %d, output %q, standard error %q, want one line with unavailable", url, status, out, errs)
		}
	}
}

// A command connects to a server that needs three seconds, as on a busy machine.
func TestASlowServer(t *testing.T) {
	setting.Long(t)
	b := startBelfry(t)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			time.AfterFunc(3*time.Second, func() { // real servers, real time
				defer conn.Close()
				if server, err := net.Dial("tcp", strings.TrimPrefix(b.url, "nats://")); err == nil {
					go func() { _, _ = io.Copy(server, conn); _ = server.Close() }()
					_, _ = io.Copy(conn, server)
				}
			})
		}
	}()
	if status, _, errs := run(t, "--nats", "nats://"+l.Addr().String(), "cluster", "status"); status != cmdkit.ExitDone {
		t.Errorf("got status %d, standard error %q, want success", status, errs)
	}
}

// cluster status --http fails if the node at that address is dead. It does not ask another node.
func TestStatusOfADeadNode(t *testing.T) {
	startBelfry(t)
	status, out, errs := run(t, "cluster", "status", "--http", "127.0.0.1:1")
	if status != cmdkit.ExitFailed || out != "" || !strings.HasPrefix(errs, "belfry: no node responds over HTTP at 127.0.0.1:1: ") {
		t.Errorf("got status %d, output %q, standard error %q, want that no node answers", status, out, errs)
	}
}

// recordedHTTP refuses each request, and notes its address.
type recordedHTTP struct{ asked []string }

func (r *recordedHTTP) RoundTrip(req *http.Request) (*http.Response, error) {
	r.asked = append(r.asked, req.URL.Host)
	return nil, http.ErrServerClosed
}

// If the NATS that the user named does not answer, cluster status asks no default HTTP address: another Belfry may be there.
func TestStatusAsksOnlyTheNamedNATS(t *testing.T) {
	web, before := new(recordedHTTP), http.DefaultTransport
	http.DefaultTransport = web
	t.Cleanup(func() { http.DefaultTransport = before })
	dead := "nats://" + port.Free(t, 1)[0]
	for _, flags := range [][]string{{"--nats", dead}, nil} {
		if flags == nil {
			t.Setenv("BELFRY_NATS", dead)
		}
		if status, _, errs := run(t, append([]string{"cluster", "status"}, flags...)...); status != cmdkit.ExitFailed || len(web.asked) > 0 || !strings.Contains(errs, "--http") {
			t.Errorf("flags %v: got status %d, standard error %q and requests to %v; want a failure that names --http, and no request", flags, status, errs, web.asked)
		}
	}
}

// BELFRY_USER and BELFRY_NATS are the defaults of --user and --nats.
func TestDefaultsFromTheEnvironment(t *testing.T) {
	b := startBelfry(t)
	t.Setenv("BELFRY_USER", "ann")
	if status, _, errs := run(t, "cluster", "status"); status != cmdkit.ExitDone {
		t.Fatal(errs)
	}
	if status, _, errs := run(t, "cluster", "status", "--user", "bob"); status != cmdkit.ExitDone {
		t.Fatal(errs)
	}
	t.Setenv("BELFRY_NATS", "nats://127.0.0.1:1")
	if status, _, errs := run(t, "cluster", "status", "--nats", b.url); status != cmdkit.ExitDone {
		t.Fatal(errs)
	}
	want := []string{"ann cluster.status {}", "bob cluster.status {}", "ann cluster.status {}"}
	if got := b.takeRequests(); !slices.Equal(got, want) {
		t.Errorf("got requests %v, want %v", got, want)
	}
}

// mainOnTestDay is Main with a fixed clock. The command line refuses overdue items, so the real clock would make the
// times in testdata expire.
func mainOnTestDay(t *testing.T, args []string, in io.Reader, out, errs io.Writer) int {
	t.Helper()
	testDay := time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC)
	term := &terminal.Terminal{In: in, Out: out, Errs: errs, Now: func() time.Time { return testDay }, IsTerminal: terminal.IsTerminal}
	return cmdkit.Report(term, execute(t.Context(), term, append([]string{"belfry"}, args...)))
}

// fullDisk is an output whose disk is full.
type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) { return 0, errors.New("no space left on device") }

// A command fails if it cannot write its output.
func TestFullDisk(t *testing.T) {
	startBelfry(t)
	for _, line := range []string{
		"item list", "item list -o json", "item list --all -o json", "item get greet", "item get greet -o json",
		"item cancel greet", "function delete hello", "function versions hello", "cluster status", "audit events",
		"run logs run_01KAQ3V9M2Z8Y4T6R1W5X7GRT0", "item create-many testdata/items.json", "completion bash",
		"item create --name greet --in 0s --function hello --wait", "run logs run_01KAQ3V9M2Z8Y4T6R1W5X7F011 -f",
	} {
		var errs bytes.Buffer
		status := mainOnTestDay(t, strings.Fields(line), nil, fullDisk{}, &errs)
		if status != cmdkit.ExitFailed || !strings.Contains(errs.String(), "no space left") {
			t.Errorf("%s: got status %d, standard error %q, want the error of the disk", line, status, errs.String())
		}
	}
}
