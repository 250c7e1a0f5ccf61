package cluster_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// paymentCode notes its payment in a journal, and then takes a while. So a stop meets runs that have had their effect.
const paymentCode = `import os, time

def execute(current_user, journal, payment, seconds, **kwargs):
    fd = os.open(journal, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
    os.write(fd, (payment + "\n").encode())
    os.close(fd)
    time.sleep(seconds)
`

const (
	payers = 4
	// payerPause keeps the load within what a busy machine runs.
	payerPause = 250 * time.Millisecond
)

// payments is a load of plain HTTP requests. It sends no request id and never retries.
type payments struct {
	proxy   proxied
	journal string

	mu           sync.Mutex
	sent         int
	acknowledged []string
	failures     []string
}

// start creates and reads items until the returned function is called.
func (l *payments) start() (stop func()) {
	ctx, cancel := context.WithCancel(l.proxy.t.Context())
	var running sync.WaitGroup
	for range payers {
		running.Go(func() {
			for ; ctx.Err() == nil; sleep(ctx, payerPause) {
				l.pay()
			}
		})
	}

	stop = func() {
		cancel()
		running.Wait()
	}
	l.proxy.t.Cleanup(stop)
	return stop
}

func (l *payments) pay() {
	l.mu.Lock()
	l.sent++
	n := l.sent
	l.mu.Unlock()

	payment := fmt.Sprint("p", n)
	seconds := 0.05
	if n%20 == 0 {
		seconds = 3 // longer than an idle node takes to stop
	}
	var item struct{ ID string }
	err := l.post("/api/item/create", &item, map[string]any{
		"name": payment, "after": "0s", "function": "pay", "data": map[string]any{"journal": l.journal, "payment": payment, "seconds": seconds},
	})
	if err == nil {
		l.mu.Lock()
		l.acknowledged = append(l.acknowledged, payment)
		l.mu.Unlock()
		err = l.post("/api/item/get", &item, map[string]any{"id": item.ID})
	}

	if err != nil {
		l.mu.Lock()
		l.failures = append(l.failures, fmt.Sprint(time.Now().Format("15:04:05.000 "), err))
		l.mu.Unlock()
	}
}

func (l *payments) post(path string, response any, request map[string]any) error {
	body, _ := json.Marshal(request)
	sent, _ := http.NewRequest(http.MethodPost, l.proxy.url+path, strings.NewReader(string(body)))
	sent.Header.Set("Content-Type", "application/json")
	sent.Header.Set("Authorization", "Bearer "+l.proxy.token)

	got, err := l.proxy.client.Do(sent)
	if err != nil {
		return err
	}
	defer got.Body.Close()

	raw, _ := io.ReadAll(got.Body)
	if got.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %d %s", path, got.StatusCode, raw)
	}
	return json.Unmarshal(raw, response)
}

// command runs belfry through nginx, until it succeeds.
func (l *payments) command(nginx *cluster.Nginx, args ...string) {
	t := l.proxy.t
	t.Helper()
	wait.Until(t, "belfry "+strings.Join(args, " ")+" succeeds", func() bool {
		cmd := exec.Command(cluster.Binary(t), args...)
		cmd.Env = append(os.Environ(), "BELFRY_SERVER="+nginx.URL, "BELFRY_TOKEN="+l.proxy.token, "SSL_CERT_FILE="+nginx.CertFile)

		out, err := cmd.CombinedOutput()
		t.Logf("belfry %s: %s", strings.Join(args, " "), out)
		return err == nil
	})
}

// awaitMore returns when further payments are acknowledged, among them a slow one.
func (l *payments) awaitMore() {
	count := func() int {
		l.mu.Lock()
		defer l.mu.Unlock()
		return len(l.acknowledged)
	}

	before := count()
	wait.Until(l.proxy.t, "the load makes progress", func() bool { return count() >= before+20 })
}

// wantEachOnce waits for all items. A payment whose request failed may be missing, but must not be there twice either.
func (l *payments) wantEachOnce() {
	t := l.proxy.t
	t.Helper()
	wait.Until(t, "all items have ended", func() bool {
		var status api.ClusterStatus
		err := l.post("/api/cluster/status", &status, map[string]any{})
		return err == nil && !status.Partial && status.Items[api.Completed] >= len(l.acknowledged) && status.Items[api.Queued]+status.Items[api.Processing] == 0
	})

	paid := cluster.Journal(t, l.journal)
	for _, payment := range l.acknowledged {
		if paid[payment] == 0 {
			t.Errorf("payment %s was acknowledged and never made", payment)
		}
	}
	for payment, times := range paid {
		if times > 1 {
			t.Errorf("payment %s was made %d times", payment, times)
		}
	}
}

// Three nodes run the payments themselves, behind nginx with the guide's configuration.
func TestMaintenanceBehindNginxRepeatsNoWork(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--grace", "60s")
	nginx := m.BehindNginx()
	for _, p := range m.Nodes {
		p.Program = cluster.LastRelease(t)
		p.DropFlag("--trusted-proxy")
	}
	m.Start()
	nginx.Start()
	t.Cleanup((&faultRun{t: t, m: m}).logOutput)

	load := &payments{proxy: proxied{t, nginx.Client, nginx.URL, m.Nodes[0].Token(api.Admin)}, journal: filepath.Join(t.TempDir(), "journal")}
	if err := load.post("/api/function/create", new(struct{}), map[string]any{"name": "pay", "code": paymentCode}); err != nil {
		t.Fatal(err)
	}
	step := func(name string, mayFail bool, maintain func()) {
		t.Helper()
		before := len(load.acknowledged)
		load.failures = nil

		stop := load.start()
		load.awaitMore()
		maintain()
		load.awaitMore()
		stop()

		t.Logf("%s: %d payments were acknowledged, and %d requests failed", name, len(load.acknowledged)-before, len(load.failures))
		if !mayFail && len(load.failures) > 0 {
			t.Errorf("%s has failed requests:\n%s", name, strings.Join(load.failures, "\n"))
		}
		load.wantEachOnce()
	}
	oneByOne := func() {
		for _, p := range m.Nodes {
			terminate(t, p)()
			p.Program = ""
			p.Args = []string{"--grace", "60s", "--trusted-proxy", "127.0.0.1"}
			p.Start()
			load.awaitMore()
		}
	}

	step("the rolling upgrade", false, oneByOne)
	step("the rolling restart", false, oneByOne)
	step("the full stop", true, func() {
		terminate(t, m.Nodes...)()
		m.Start()
	})
	step("the key renewal", true, func() {
		m.WriteNewKey()
		load.command(nginx, "cluster", "drain")
		terminate(t, m.Nodes...)()
		m.Start()
		nginx.RenewCertificate()
		load.command(nginx, "cluster", "drain", "--undo")
	})

	cluster.Judge(t, m.Nodes[0].ConnWith(load.proxy.token))
}
