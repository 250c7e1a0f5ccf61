package cluster_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/textproto"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/wait"
)

// manualReader is a person who types the commands of a manual. The secrets of their Belfry name servers of the test.
type manualReader struct {
	t   *testing.T
	p   *cluster.Process
	dir string
	env []string // overrides variables of the shell

	status   atomic.Int64 // with which the HTTP server refuses; 0 if it takes messages
	mu       sync.Mutex
	received []string // the bodies of requests and e-mails
}

func newManualReader(t *testing.T) *manualReader {
	t.Helper()
	r := &manualReader{t: t, dir: t.TempDir()}
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		body, _ := io.ReadAll(request.Body)
		r.receive(request.URL.Path + " " + string(body))
		if status := r.status.Load(); status != 0 {
			http.Error(w, "cannot POST "+request.URL.String(), int(status))
		}
	}))
	t.Cleanup(web.Close)
	r.save("secrets.env", fmt.Sprintf("SLACK_WEBHOOK_URL=%s/slack\nWEBHOOK_URL=%[1]s/hook?token=s3cret-token\nSMTP_URL=smtp://%s\nMAIL_FROM=belfry@example.com\nMAIL_TO=team@example.com;\n"+
		"TEAMS_WEBHOOK_URL=%[1]s/teams\nPAGERDUTY_URL=%[1]s/pagerduty\nPAGERDUTY_ROUTING_KEY=routing-key\n", web.URL, r.serveMail()))
	r.p = cluster.New(t, "--secrets-file", filepath.Join(r.dir, "secrets.env"))
	r.p.Start()
	return r
}

func (r *manualReader) serveMail() (address string) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { _ = l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			c := textproto.NewConn(conn)
			_ = c.PrintfLine("220 ready")
			for line, err := c.ReadLine(); err == nil; line, err = c.ReadLine() {
				if strings.EqualFold(line, "data") {
					_ = c.PrintfLine("354 go on")
					mail, _ := c.ReadDotBytes()
					r.receive(string(mail))
				}
				_ = c.PrintfLine("250 ok")
			}
			_ = c.Close()
		}
	}()
	return l.Addr().String()
}

func (r *manualReader) receive(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.received = append(r.received, text)
}

// hears waits for a message that matches a regular expression.
func (r *manualReader) hears(pattern string) {
	r.t.Helper()
	wait.Until(r.t, "a message like "+pattern, func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		return slices.ContainsFunc(r.received, regexp.MustCompile(pattern).MatchString)
	})
}

func (r *manualReader) save(name, text string) {
	r.t.Helper()
	path := filepath.Join(r.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		r.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		r.t.Fatal(err)
	}
}

// types runs a command in a shell. Its output must match the regular expression want.
func (r *manualReader) types(command, want string) {
	r.t.Helper()
	cmd := r.shell(command)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil || strings.HasPrefix(string(out), `{"error"`) || !regexp.MustCompile(want).Match(out) {
		r.t.Fatalf("%s: %v\n%s%s\nwant output like %q", command, err, out, stderr.String(), want)
	}
}

// shellTimeout allows for tools such as mypy, whose ten seconds of processor time take minutes on a busy machine.
const shellTimeout = 5 * wait.Timeout

// shell returns a command that reaches the reader's node.
func (r *manualReader) shell(command string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(r.t.Context(), shellTimeout)
	r.t.Cleanup(cancel)

	cmd := exec.CommandContext(ctx, "bash", "-c", strings.ReplaceAll(command, "127.0.0.1:8420", r.p.HTTP))
	cmd.Dir = r.dir
	cmd.Env = append(os.Environ(), "PATH="+filepath.Dir(cluster.Binary(r.t))+":"+os.Getenv("PATH"), "BELFRY_NATS="+r.p.URL)
	cmd.Env = append(cmd.Env, r.env...)
	return cmd
}

// follows saves the files of a page of the manual and types its console blocks, from top to bottom.
func (r *manualReader) follows(page string) {
	r.t.Helper()
	r.followsText(examples.Page(r.t, page))
}

func (r *manualReader) followsText(text string) {
	r.t.Helper()
	terminal := filepath.Join(r.t.TempDir(), "terminal")
	typed := 0

	for _, block := range examples.Blocks(text) {
		if block.File != "" {
			r.save(block.File, block.Text)
		}
		if block.Language != "console" {
			continue
		}

		for _, command := range block.Commands() {
			out, failed := r.enter(terminal, command.Line)
			if failed != command.ShowsFailure() || !command.Shows(out) {
				r.t.Fatalf("$ %s\n%s(failed: %v)\nThe page shows:\n%s", command.Line, out, failed, command.Output)
			}
			typed++
		}
	}

	if want := len(prompt.FindAllString(text, -1)); typed != want || typed == 0 {
		r.t.Fatalf("the reader has typed %d of %d commands: put each into a console block", typed, want)
	}
}

var (
	prompt = regexp.MustCompile(`(?m)^ *\$ `)
	// waitNote is what a command prints while it waits, which depends on the speed of the machine.
	waitNote = regexp.MustCompile(`(?m)^belfry: (the run does not start yet|the run waits).*\n`)
)

// enter runs a command. The file terminal carries the effects of cd and export to later commands.
func (r *manualReader) enter(terminal, command string) (out string, failed bool) {
	r.t.Helper()
	script := fmt.Sprintf(`trap '{ export -p; printf "cd %%q" "$PWD"; } >%[1]q' EXIT; test ! -e %[1]q || source %[1]q`+"\n%[2]s", terminal, command)

	// The test may run at the moment at which the schedule of an example is due.
	wait.Until(r.t, "the schedule's own run has ended", func() bool {
		raw, err := r.shell(script).CombinedOutput()
		out = strings.ReplaceAll(string(raw), r.p.HTTP, "127.0.0.1:8420")
		failed = err != nil || strings.HasPrefix(out, `{"error"`)

		return !strings.Contains(out, "of this schedule has not ended")
	})
	return waitNote.ReplaceAllString(out, ""), failed
}

func readManual(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
