package bench

import (
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/wait"
)

// BenchmarkServiceJobs has 500 jobs of the templates http and nats wait for their service at once. It fails unless all
// Python processes take less than 100 MiB together, including the spare workers and their parent.
func BenchmarkServiceJobs(b *testing.B) {
	dir := b.TempDir()
	cluster.WriteSelfSigned(b, dir)
	authority := filepath.Join(dir, "belfry.pem")
	certificate, err := tls.LoadX509KeyPair(authority, filepath.Join(dir, "belfry.key"))
	if err != nil {
		b.Fatal(err)
	}

	for _, scheme := range []string{"http", "https", "nats", "tls"} {
		b.Run(scheme, func(b *testing.B) {
			var config *tls.Config
			if scheme == "https" || scheme == "tls" {
				config = &tls.Config{Certificates: []tls.Certificate{certificate}}
			}

			for b.Loop() {
				if strings.HasPrefix(scheme, "http") {
					measureServiceJobs(b, "http", authority, func(job func()) string { return serveJobsOverHTTP(b, config, job) })
				} else {
					measureServiceJobs(b, "nats", authority, func(job func()) string { return serveJobsOverNATS(b, config, job) })
				}
			}
		})
	}
}

func serveJobsOverHTTP(b *testing.B, config *tls.Config, job func()) (url string) {
	b.Helper()
	service := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		job()
	}))
	b.Cleanup(service.Close)

	service.TLS = config
	if config == nil {
		service.Start()
	} else {
		service.StartTLS()
	}
	return service.URL
}

func serveJobsOverNATS(b *testing.B, config *tls.Config, job func()) (url string) {
	b.Helper()
	s := natstest.Start(b, server.Options{TLSConfig: config, TLSTimeout: wait.Timeout.Seconds()})
	_, err := natstest.Connect(b, s).Subscribe("jobs", func(request *nats.Msg) {
		go func() {
			job()
			_ = request.Respond(nil) // else the job does not complete
		}()
	})
	if err != nil {
		b.Fatal(err)
	}
	return s.ClientURL() + "/jobs"
}

func measureServiceJobs(b *testing.B, template, authority string, serve func(job func()) (url string)) {
	b.Helper()
	const jobs, boundMiB = 500, 100

	var waiting atomic.Int64
	released := make(chan struct{})
	release := sync.OnceFunc(func() { close(released) })
	defer release()
	url := serve(func() {
		waiting.Add(1)
		<-released
	})

	p := cluster.New(b)
	p.Start()
	defer p.Kill()
	nc := p.Conn()
	mustAsk(b, nc, "secret.set", fmt.Sprintf(`{"name":"JOB_URL","value":%q}`, strings.Replace(url, "127.0.0.1", "localhost", 1)), "JOB_URL")
	mustAsk(b, nc, "secret.set", `{"name":"JOB_SECRET","value":"whsec_ZXhhbXBsZS1zaWduaW5nLXNlY3JldC0wMTIz"}`, "JOB_SECRET")
	mustAsk(b, nc, "variable.set", fmt.Sprintf(`{"name":"SSL_CERT_FILE","value":%q}`, authority), "SSL_CERT_FILE")
	if _, stderr, status := p.Belfry("function", "create", "--template", template, "--name", "job", "--env", "JOB_*", "--env", "SSL_CERT_FILE"); status != 0 {
		b.Fatal(stderr)
	}

	item := fmt.Sprintf(`{"name":"job","function":"job","after":"0s","data":{"text":%q}}`, strings.Repeat("x", 500))
	if err := request(nc, "item.create_many", `{"items":[`+strings.Repeat(item+",", jobs-1)+item+`]}`); err != nil {
		b.Fatal(err)
	}
	wait.Until(b, "all jobs wait in the service", func() bool { return waiting.Load() >= jobs })

	workers := descendantsOf(fmt.Sprint(p.Pid()))
	var together float64
	for _, pid := range workers {
		// Forks share pages, which PSS counts once. A spare worker may have ended, and then counts as 0.
		mib, _ := memoryIn(pid, "smaps_rollup", "Pss")
		together += mib
	}

	release()
	wait.Until(b, "all jobs have completed", func() bool {
		count, _ := ask(nc, "item.count", []byte(`{"status":"Completed"}`))
		return strings.Contains(string(count), counted(jobs))
	})

	var largest float64
	for _, pid := range workers {
		mib, _ := memoryIn(pid, "status", peak) // likewise
		largest = max(largest, mib)
	}
	b.ReportMetric(together, "workers-PSS-MiB")
	b.ReportMetric(largest, "worker-peak-MiB")
	b.ReportMetric(memoryOf(b, p, peak), "node-peak-MiB")
	if min(together, largest) == 0 || max(together, largest) >= boundMiB {
		b.Errorf("%d processes take %.0f MiB, and the peak of one is %.0f: want less than %d", len(workers), together, largest, boundMiB)
	}
}

func descendantsOf(pid string) (pids []string) {
	lists, _ := filepath.Glob("/proc/" + pid + "/task/*/children") // the pattern is valid
	for _, list := range lists {
		children, _ := os.ReadFile(list) // its thread may have ended
		for child := range strings.FieldsSeq(string(children)) {
			pids = append(pids, child)
			pids = append(pids, descendantsOf(child)...)
		}
	}
	return pids
}
