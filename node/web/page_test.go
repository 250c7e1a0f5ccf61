package web_test

import (
	"compress/gzip"
	"io"
	"net/http"
	"os"
	"path"
	"strings"
	"testing"
)

// All paths of the web page answer with index.html, because the page itself reads the path.
func TestPathsOfThePageAnswerWithItsIndex(t *testing.T) {
	p := start(t)
	index, err := os.ReadFile("dist/index.html")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"/", "/runs/run_1", "/index.html", "/functions/"} {
		answer := p.request(http.MethodGet, path, "")
		if html := text(t, answer); answer.StatusCode != 200 || !strings.HasPrefix(answer.Header.Get("Content-Type"), "text/html") || html != string(index) {
			t.Errorf("%s: the answer is %s with %d bytes, want index.html", path, answer.Status, len(html))
		}
	}
	if answer := p.request(http.MethodGet, "/none.js", ""); answer.StatusCode != 404 {
		t.Errorf("an unknown file: status %s, want 404", answer.Status)
	}
	if answer := p.request(http.MethodPost, "/", ""); answer.StatusCode != 405 {
		t.Errorf("a POST to a page: status %s, want 405", answer.Status)
	}
}

func TestFilesOfThePageAreCompressedAndRevalidated(t *testing.T) {
	p := start(t)
	entries, err := os.ReadDir("dist")
	if err != nil {
		t.Fatal(err)
	}
	types := map[string]string{".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml"}
	for _, entry := range entries {
		want, err := os.ReadFile(path.Join("dist", entry.Name()))
		if err != nil {
			t.Fatal(err)
		}
		plain := p.request(http.MethodGet, "/"+entry.Name(), "", "Accept-Encoding", "identity")
		if got := text(t, plain); got != string(want) || !strings.HasPrefix(plain.Header.Get("Content-Type"), types[path.Ext(entry.Name())]) {
			t.Errorf("%s: the answer is %s with %d bytes of the type %s, want the file of %d bytes",
				entry.Name(), plain.Status, len(got), plain.Header.Get("Content-Type"), len(want))
		}
		compressed := p.request(http.MethodGet, "/"+entry.Name(), "", "Accept-Encoding", "gzip")
		if compressed.Header.Get("Content-Encoding") == "gzip" {
			z, err := gzip.NewReader(compressed.Body)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := io.ReadAll(z); err != nil || string(got) != string(want) {
				t.Errorf("%s: the compressed answer has other content than the file: %v", entry.Name(), err)
			}
		} else if len(want) > 10_000 {
			t.Errorf("%s: the answer is not compressed", entry.Name())
		}
		again := p.request(http.MethodGet, "/"+entry.Name(), "", "Accept-Encoding", "gzip", "If-None-Match", compressed.Header.Get("ETag"))
		if again.StatusCode != http.StatusNotModified || again.Header.Get("Cache-Control") != "no-cache" {
			t.Errorf("%s: a browser that has the file gets %s, %v, want 304", entry.Name(), again.Status, again.Header)
		}
	}
}

// Each visitor loads these files. Only the pages of functions load the editor.
func TestThePageStaysSmall(t *testing.T) {
	const budget = 100 << 10
	p, sent := start(t), 0
	for _, path := range []string{"/", "/app.js", "/style.css", "/icon.svg"} {
		sent += len(text(t, p.request(http.MethodGet, path, "", "Accept-Encoding", "gzip")))
	}
	if sent > budget {
		t.Errorf("the page has %d bytes after compression, more than %d: simplify it", sent, budget)
	}
}
