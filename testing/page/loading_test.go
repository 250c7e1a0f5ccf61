package page_test

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
)

// balancer is a proxy between the browser and a node. It counts the files of the web UI, and can fail their downloads.
type balancer struct {
	url       string
	fileBytes atomic.Int64 // as sent, after compression

	mu    sync.Mutex
	fault func(path string) (status int) // 0 passes the request on
}

// startBalancer returns a balancer, and a browser that has not loaded the web UI yet.
func startBalancer(t *testing.T, p *cluster.Process) (*balancer, *user) {
	t.Helper()

	b := new(balancer)
	b.repair()

	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: p.HTTP})
	proxy.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError) // the browser cancels requests
	proxy.ModifyResponse = b.count

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		b.mu.Lock()
		status := b.fault(r.URL.Path)
		b.mu.Unlock()

		if status != 0 {
			http.Error(w, http.StatusText(status), status)
			return
		}

		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	b.url = server.URL

	return b, visit(t, p, "/icon.svg")
}

func (b *balancer) count(response *http.Response) error {
	if strings.HasPrefix(response.Request.URL.Path, "/api/") {
		return nil
	}

	sent, err := httputil.DumpResponse(response, true)
	_, body, _ := strings.Cut(string(sent), "\r\n\r\n")
	b.fileBytes.Add(int64(len(body)))

	return err
}

func (b *balancer) setFault(fault func(path string) int) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.fault = fault
}

// fail responds with a status to all paths with a prefix.
func (b *balancer) fail(prefix string, status int) {
	b.setFault(func(path string) int {
		if strings.HasPrefix(path, prefix) {
			return status
		}

		return 0
	})
}

func (b *balancer) repair() { b.fail("/", 0) }

// pagePaths reads the table of pages, so that the budget also covers pages that are added later. The code of a
// record's page is the same for all ids, and contains its forms.
func pagePaths(t *testing.T) (paths []string) {
	t.Helper()

	source := string(must(os.ReadFile("../../node/web/ui/src/main.tsx"))(t))
	rows := regexp.MustCompile(`(?m)^  "?([\w-]*)"?: \{ title: .*`).FindAllStringSubmatch(source, -1)
	if len(rows) == 0 || len(rows) != strings.Count(source, ` reads: "`) {
		t.Fatalf("the pattern finds only %d pages in main.tsx", len(rows))
	}

	for _, row := range rows {
		paths = append(paths, "/"+row[1])
		if strings.Contains(row[0], " record: ") {
			paths = append(paths, "/"+row[1]+"/greets")
		}
	}

	return paths
}

// A browser with an empty cache shows each page within the budget. The test withholds the code editor, which no page may wait for.
func TestEachFirstScreenStaysWithinTheBudget(t *testing.T) {
	const budget = 100 << 10

	p, c := startNode(t)
	createGreets(t, c)
	b, u := startBalancer(t, p)
	b.fail("/editor.js", http.StatusBadGateway)

	for _, path := range pagePaths(t) {
		u.send(network.ClearBrowserCache, cdp.Empty{})
		b.fileBytes.Store(0)

		u.run(chromedp.Navigate(b.url + path))
		u.until(path+" is shown", `document.querySelector("nav") && !/Loading…|could not be loaded/.test(document.querySelector("main").innerText)`)

		sent := b.fileBytes.Load()
		t.Logf("%s: %.1f KiB", path, float64(sent)/1024)
		if sent > budget {
			t.Errorf("%s needs %d bytes after compression, more than %d: import less in this page or in main.tsx", path, sent, budget)
		}
	}
}

func TestFailedDownloadsLeaveNoBlankPageAndKeepDrafts(t *testing.T) {
	p, _ := startNode(t)
	b, u := startBalancer(t, p)

	b.fail("/app.js", http.StatusBadGateway)
	u.run(chromedp.Navigate(b.url + "/schedules?new=1"))
	u.sees("If this message stays, reload the page.")

	b.fail("/chunks/", http.StatusBadGateway)
	u.run(chromedp.Reload())
	u.sees("Belfry could not be loaded")
	b.repair()
	u.fill("Name", "Half a thought")

	// A proxy sends a page of its own. The download recovers without a reload.
	b.fail("/chunks/", http.StatusOK)
	u.click("Cluster")
	u.sees("This page could not be loaded")
	b.repair()
	u.sees("Event log")

	// After an upgrade, no node has the chunks of this tab. Pages that it has loaded still work.
	b.fail("/chunks/", http.StatusNotFound)
	u.click("Webhooks")
	u.sees("Belfry was upgraded")
	u.screenshot("upgraded")
	u.click("Cluster")
	u.sees("Event log")

	u.click("Webhooks")
	u.click("Reload")
	u.until("the tab is reloaded", `performance.getEntriesByType("resource").every(file => !file.name.includes("/chunks/cluster-"))`)
	b.repair()
	u.sees("There is no webhook yet")

	u.click("Schedules")
	u.click("New schedule")
	u.until("the draft is back", `document.querySelector("[name=name]")?.value === "Half a thought"`)
}

// Two of three nodes behind a load balancer run another build.
func TestPagesLoadDuringARollingUpgrade(t *testing.T) {
	p, _ := startNode(t)
	b, u := startBalancer(t, p)

	requests := map[string]int{}
	b.setFault(func(path string) int {
		requests[path]++
		if strings.HasPrefix(path, "/chunks/") && requests[path]%3 != 0 {
			return http.StatusNotFound
		}

		return 0
	})

	u.run(chromedp.Navigate(b.url + "/cluster"))
	u.sees("Event log")
	u.evaluate(`new MutationObserver(() => { window.hasFailed ||= /could not be loaded|was upgraded/.test(document.body.textContent) })
		.observe(document.body, {childList: true, subtree: true})`, nil)
	u.click("Webhooks")
	u.click("New webhook")
	u.fill("Name", "Shop")
	u.fill("Subject", "shop")

	var hasFailed bool
	u.evaluate("hasFailed", &hasFailed)
	if hasFailed {
		t.Fatal("the page reported a failed download, although a node has its chunks")
	}

	// The upgrade ends while the form is open. The URL of the new hook is shown only once, so it must need no download.
	b.fail("/chunks/", http.StatusNotFound)
	u.click("Create")
	u.sees(api.HookPath)
}

func TestCodeCanBeWrittenBeforeTheEditorIsLoaded(t *testing.T) {
	const code = "def execute(current_user, **kwargs):\n    return 4"

	p, c := startNode(t)
	createGreets(t, c)
	b, u := startBalancer(t, p)

	b.fail("/editor.js", http.StatusBadGateway)
	u.run(chromedp.Navigate(b.url + "/functions/greets"))
	u.fill("Code", code)
	u.screenshot("plain")

	b.repair()
	u.until("the editor has the focus", `document.querySelector(".code").shadowRoot?.activeElement`)
	u.write("2")
	u.press("Ctrl s")
	u.sees("Code version 2")

	saved := must(c.Functions().Get(patient(t), "greets"))(t)
	if saved.Code != code+"2" {
		t.Errorf("the code is %q, want what was typed before and after the editor was loaded", saved.Code)
	}
}
