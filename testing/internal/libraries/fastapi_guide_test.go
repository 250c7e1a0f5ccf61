package libraries_test

import (
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/wait"
)

// The guide works as printed. The test changes only the addresses, and allows one worker.
func TestTheFastAPIGuide(t *testing.T) {
	begin(t)
	program(t, "curl", "install curl")
	db := startPostgres(t)
	api := startSummaryAPI(t)
	defer api.release() // else a failed test would wait for the runs

	site := port.Free(t, 1)[0]
	host, number, _ := net.SplitHostPort(site)
	text := withAddresses(t, examples.Page(t, "fastapi.md"), map[string]string{
		`DATABASE_URL=.*`:       "DATABASE_URL=" + db.database("shop"),
		`SUMMARY_URL=.*`:        "SUMMARY_URL=" + api.url,
		`--host \S+ --port \d+`: "--host " + host + " --port " + number,
		`127.0.0.1:8000`:        site,
	})
	u := newUser(t)
	g := &guide{user: u, blocks: examples.Blocks(text)}

	// 1. Deploy.
	u.types(g.next("pip install"))
	u.env = append(u.env, strings.Fields(strings.ReplaceAll(g.next("export"), "export ", ""))...)
	u.types(g.next("migrate"))
	start := g.next("belfry up") + " --slots 1"
	up := startInTerminal(u, start)
	up.sees("ready nats=")
	serve(t, u.server(g.next("uvicorn")), site, os.Kill)

	// 2. While Belfry is down, one transaction rolls back and others commit.
	up.stop()
	send := g.next("/documents")
	tooLong := strings.Replace(send, `"one", `, strings.Repeat(`"one", `, 100), 1)
	if response := u.types(tooLong); !strings.Contains(response, "Not enough credit") {
		t.Fatalf("a document that costs too much gets %s", response)
	}

	const documents = 10
	jobID := regexp.MustCompile(`sci_\w+`)
	jobs := jobID.FindAllString(u.types(strings.Repeat(send+"\n", documents)), -1)
	if len(jobs) != documents {
		t.Fatalf("the service has accepted %d of %d documents", len(jobs), documents)
	}

	// 3. All jobs wait for their second page at once, one of them in a retry. Then they complete.
	startInTerminal(u, start).sees("ready nats=")
	ask := g.next("/jobs/")
	if len(g.blocks) != 1 {
		t.Fatalf("the guide has %d more blocks, want only the responses", len(g.blocks))
	}

	for line := range strings.Lines(g.blocks[0].Text) {
		want := strings.TrimSpace(line)
		for _, job := range jobs {
			wait.Until(t, job+" is "+want, func() bool { return u.types(strings.Replace(ask, "JOB_ID", job, 1)) == want })
		}
		api.release()
	}

	if items := u.types("belfry item list"); len(jobID.FindAllString(items, -1)) != documents {
		t.Errorf("want one item for each of %d commits:\n%s", documents, items)
	}
}

// summaryAPI fails its first call, and delays the page "two" until release.
type summaryAPI struct {
	url     string
	release func()
}

func startSummaryAPI(t *testing.T) summaryAPI {
	t.Helper()
	released := make(chan struct{})
	var calls atomic.Int64

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var page struct{ Text string }
		err := json.NewDecoder(r.Body).Decode(&page)
		call := calls.Add(1)
		if err != nil || call == 1 {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}

		if page.Text == "two" {
			<-released
		}
		_ = json.NewEncoder(w).Encode(map[string]string{"summary": "About " + page.Text})
	}))
	t.Cleanup(server.Close)

	return summaryAPI{url: server.URL, release: sync.OnceFunc(func() { close(released) })}
}
