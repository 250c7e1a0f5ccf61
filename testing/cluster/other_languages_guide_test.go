package cluster_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// serviceAuthor follows a guide whose programs keep running.
type serviceAuthor struct {
	*manualReader
	page     string
	terminal string
}

func newServiceAuthor(t *testing.T, p *cluster.Process, page string) *serviceAuthor {
	t.Helper()
	a := &serviceAuthor{manualReader: &manualReader{t: t, p: p, dir: t.TempDir()}, page: page, terminal: filepath.Join(t.TempDir(), "terminal")}
	for _, block := range examples.Blocks(page) {
		if block.File != "" {
			a.save(block.File, block.Text)
		}
	}
	return a
}

// block returns the sh block of the guide that contains a text.
func (a *serviceAuthor) block(text string) string {
	a.t.Helper()
	for _, block := range examples.InLanguage(a.page, "sh") {
		if strings.Contains(block, text) {
			return block
		}
	}
	a.t.Fatalf("the guide has no block with %q", text)
	return ""
}

// inline returns a command that the guide's prose has.
func (a *serviceAuthor) inline(command string) string {
	a.t.Helper()
	if !strings.Contains(a.page, "`"+command) {
		a.t.Fatalf("the guide does not have the command %q", command)
	}
	return command
}

// run runs commands, each of which must succeed.
func (a *serviceAuthor) run(commands string) string {
	a.t.Helper()
	out, failed := a.enter(a.terminal, "set -eo pipefail\n"+commands)
	if failed {
		a.t.Fatalf("%s\n%s", commands, out)
	}
	return out
}

// installPackages installs the locked versions of the packages that the guide's npm install names.
func (a *serviceAuthor) installPackages() {
	a.t.Helper()
	if _, err := exec.LookPath("npm"); err != nil {
		cluster.Missing(a.t, err)
	}
	if err := os.CopyFS(a.dir, os.DirFS("testdata/node_service")); err != nil {
		a.t.Fatal(err)
	}

	locked := readManual(a.t, "testdata/node_service/package.json")
	for name := range strings.FieldsSeq(regexp.MustCompile("npm install ([^`\n]+)").FindStringSubmatch(a.page)[1]) {
		if !strings.Contains(locked, `"`+name+`":`) {
			a.t.Fatalf("testdata/node_service does not have the guide's package %s", name)
		}
	}
	a.run("npm ci --prefer-offline --ignore-scripts --no-audit --no-fund")
}

// start runs a command in the background. kill ends it with all its processes, as a crash does.
func (a *serviceAuthor) start(command string) (kill func()) {
	a.t.Helper()
	var output strings.Builder
	cmd := a.shell(fmt.Sprintf("source %q\n%s", a.terminal, command))
	cmd.Stdout = &output
	cmd.Stderr = &output
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		a.t.Fatal(err)
	}

	kill = sync.OnceFunc(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // it may have ended
		_ = cmd.Wait()                                      // a killed process always returns an error
		a.t.Logf("%s\n%s", command, &output)
	})
	a.t.Cleanup(kill)
	return kill
}

func TestTheGuideToJobsInOtherLanguages(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()

	address := port.Free(t, 1)[0]
	page := strings.ReplaceAll(examples.Page(t, "other-languages.md"), "3000", strings.TrimPrefix(address, "127.0.0.1:"))
	a := newServiceAuthor(t, p, page)
	a.installPackages()

	// 1. The service of the guide runs a job.
	a.run(a.block("function create"))
	a.start(a.inline("node invoice.mjs"))
	wait.Until(t, "the service refuses a request without a signature", func() bool {
		response, err := http.Post("http://"+address, "application/json", strings.NewReader("{}"))
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusUnauthorized
	})
	if out := a.run(a.block("function run")); !strings.Contains(out, `"INV-7"`) {
		t.Errorf("the job's result is %s", out)
	}

	// 2. A cancel closes the connection, as a timeout does. The rerun has the same idempotency key.
	keys := make(chan string, 2)
	var requests, closed atomic.Int64
	a.serveInvoices(func(r *http.Request) {
		keys <- r.Header.Get("Idempotency-Key")
		if requests.Add(1) == 1 {
			<-r.Context().Done()
			closed.Add(1)
		}
	})

	run := regexp.MustCompile(`run_\w+`).FindString(a.run("belfry function run invoice"))
	wait.Until(t, "the service has the job", func() bool { return requests.Load() == 1 })
	a.run("belfry run cancel " + run)
	wait.Until(t, "the run is canceled", func() bool { return closed.Load() == 1 && strings.Contains(a.run("belfry run get "+run), "Canceled") })

	a.run("belfry run retry " + run + " --yes --wait")
	if first, second := <-keys, <-keys; first == "" || first != second {
		t.Errorf("the run has the key %q, and its rerun %q", first, second)
	}

	// 3. Limits and timeouts apply.
	a.checkConcurrency()
	a.checkTimeout()
}

// serveInvoices gives the function invoice another service.
func (a *serviceAuthor) serveInvoices(handle func(r *http.Request)) {
	a.t.Helper()
	service := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		handle(r)
	}))
	a.t.Cleanup(service.Close)
	a.t.Cleanup(service.CloseClientConnections)

	a.run("echo " + service.URL + " | belfry secret set INVOICE_URL")
}

func (a *serviceAuthor) checkConcurrency() {
	a.t.Helper()
	const jobs, limit = 6, 2

	var arrived, open atomic.Int64
	finish := make(chan struct{}, jobs)
	a.serveInvoices(func(r *http.Request) {
		if n := open.Add(1); n > limit {
			a.t.Errorf("the service has %d jobs at once, want at most %d", n, limit)
		}
		defer open.Add(-1)

		arrived.Add(1)
		select {
		case <-finish:
		case <-r.Context().Done():
		}
	})

	a.run(fmt.Sprint("belfry limit create --name invoices --function invoice --concurrency ", limit))
	a.run(strings.Repeat("belfry item create --function invoice\n", jobs))

	for finished := range int64(jobs) {
		wait.Until(a.t, "the service has as many jobs as the limit allows", func() bool { return arrived.Load() >= min(finished+limit, jobs) })
		finish <- struct{}{}
	}
	wait.Until(a.t, "all jobs are completed", func() bool {
		return strings.TrimSpace(a.run("belfry item count --status completed")) == fmt.Sprint(jobs)
	})
}

func (a *serviceAuthor) checkTimeout() {
	a.t.Helper()
	var open atomic.Int64
	a.serveInvoices(func(r *http.Request) {
		open.Add(1)
		defer open.Add(-1)
		<-r.Context().Done()
	})

	a.run("belfry function update invoice --timeout 1s --retry 1")
	if out, failed := a.enter(a.terminal, "belfry function run invoice --wait"); !failed || !strings.Contains(strings.ToLower(out), "timeout") {
		a.t.Errorf("a job that gets no response ends with %s, want a timeout", out)
	}
	wait.Until(a.t, "the connection is closed", func() bool { return open.Load() == 0 })
}
