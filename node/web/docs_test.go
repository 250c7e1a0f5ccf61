package web_test

import (
	"html"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

func (p *testServer) read(path string) (status int, body string) {
	p.t.Helper()
	response := p.request(http.MethodGet, path, "")
	raw, err := io.ReadAll(response.Body)
	if err != nil {
		p.t.Fatal(err)
	}
	return response.StatusCode, string(raw)
}

// The node of start is not ready, and the manual does not need it.
func TestEachLinkOfTheServedManualLeadsToAPageAndHeading(t *testing.T) {
	p := start(t)
	links := regexp.MustCompile(`(?:href|src)="([^"]*)"`)
	bodies := map[string]string{}
	queue := []*url.URL{{Path: "/docs"}}

	for ; len(queue) > 0; queue = queue[1:] {
		next := queue[0]
		if _, isRead := bodies[next.Path]; !isRead {
			status, body := p.read(next.Path)
			if status != http.StatusOK {
				t.Errorf("%s has the status %d", next, status)
			}
			bodies[next.Path] = body

			for _, link := range links.FindAllStringSubmatch(body, -1) {
				target, err := next.Parse(html.UnescapeString(link[1]))
				if err != nil {
					t.Errorf("%s: %v", next, err)
				} else if target.Host == "" {
					queue = append(queue, target)
				}
			}
		}

		if next.Fragment != "" && !strings.Contains(bodies[next.Path], `id="`+next.Fragment+`"`) {
			t.Errorf("%s has no such heading", next)
		}
	}

	for _, path := range []string{"/docs/schedules", "/docs/reference/api-item", "/docs/pictures/timeline.png"} {
		if bodies[path] == "" {
			t.Errorf("no link leads to %s", path)
		}
	}
}

func TestAddressesOfTheManual(t *testing.T) {
	p := start(t)
	for _, c := range []struct {
		path   string
		status int
		has    string
	}{
		{"/docs/schedules", 200, `<h1 id="cron-schedules">`},
		{"/docs/schedules/", 200, `href="/docs/schedules" aria-current="page"`},
		{"/docs/schedules.md", 200, "# Cron schedules\n"},
		{"/docs/deploy", 200, `href="https://github.com/belfryhq/belfry/blob/main/node/deploy/`},
		{"/docs/?q=daylight+saving", 200, `<li><a href="/docs/schedules`},
		{"/docs?q=zzzz", 200, "The manual has nothing about these words"},
		{"/docs/?q=%22%3E%3Cscript%3E", 200, `value="&#34;&gt;&lt;script&gt;"`},
		{"/docs/?q=" + strings.Repeat("a", 2001), 400, "give a few words"},
		{"/docs/search.json?q=gdpr", 200, `"url":"/docs/personal-data`},
		{"/docs/search.json?q=%ff", 200, `{"hits":[]}`},
		{"/docs/search.json?q=" + strings.Repeat("a", 2001), 400, `"code":"invalid"`},
		{"/docs/gdpr", 404, `<li><a href="/docs/personal-data`},
		{"/docs/manual.go", 404, "no page at this address"},
		{"/docs/pictures/none.png", 404, ""},
	} {
		if status, body := p.read(c.path); status != c.status || !strings.Contains(body, c.has) {
			t.Errorf("%.60s has the status %d, want %d and %q in\n%.2000s", c.path, status, c.status, c.has, body)
		}
	}
}
