package web_test

import (
	"compress/gzip"
	"io"
	"io/fs"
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
	for _, path := range []string{"/", "/runs/run_1", "/index.html", "/functions/", "/functions/shop.tasks.pay"} {
		answer := p.request(http.MethodGet, path, "")
		if html := text(t, answer); answer.StatusCode != 200 || !strings.HasPrefix(answer.Header.Get("Content-Type"), "text/html") || html != string(index) {
			t.Errorf("%s: the answer is %s with %d bytes, want index.html", path, answer.Status, len(html))
		}
	}
	if answer := p.request(http.MethodGet, "/none.js", ""); answer.StatusCode != 404 || answer.Header.Get("Cache-Control") != "no-store" {
		t.Errorf("an unknown file: status %s with %v, want a 404 that no cache keeps", answer.Status, answer.Header)
	}
	if answer := p.request(http.MethodPost, "/", ""); answer.StatusCode != 405 {
		t.Errorf("a POST to a page: status %s, want 405", answer.Status)
	}
}

func TestFilesOfThePageAreCompressedAndRevalidated(t *testing.T) {
	p := start(t)
	names, _ := fs.Glob(os.DirFS("dist"), "*.*") // the patterns are valid
	chunks, _ := fs.Glob(os.DirFS("dist"), "chunks/*")
	if len(names) == 0 || len(chunks) == 0 {
		t.Fatalf("dist has the files %v and the chunks %v, want both", names, chunks)
	}

	caching := map[string]string{".": "no-cache", "chunks": "max-age=31536000, immutable"}
	types := map[string]string{".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml"}
	for _, name := range append(names, chunks...) {
		want, err := os.ReadFile(path.Join("dist", name))
		if err != nil {
			t.Fatal(err)
		}
		plain := p.request(http.MethodGet, "/"+name, "", "Accept-Encoding", "identity")
		if got := text(t, plain); got != string(want) || !strings.HasPrefix(plain.Header.Get("Content-Type"), types[path.Ext(name)]) {
			t.Errorf("%s: the answer is %s with %d bytes of the type %s, want the file of %d bytes",
				name, plain.Status, len(got), plain.Header.Get("Content-Type"), len(want))
		}
		compressed := p.request(http.MethodGet, "/"+name, "", "Accept-Encoding", "gzip")
		if compressed.Header.Get("Content-Encoding") == "gzip" {
			z, err := gzip.NewReader(compressed.Body)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := io.ReadAll(z); err != nil || string(got) != string(want) {
				t.Errorf("%s: the compressed answer has other content than the file: %v", name, err)
			}
		} else if len(want) > 10_000 {
			t.Errorf("%s: the answer is not compressed", name)
		}
		again := p.request(http.MethodGet, "/"+name, "", "Accept-Encoding", "gzip", "If-None-Match", compressed.Header.Get("ETag"))
		if again.StatusCode != http.StatusNotModified || again.Header.Get("Cache-Control") != caching[path.Dir(name)] {
			t.Errorf("%s: a browser that has the file gets %s, %v, want 304", name, again.Status, again.Header)
		}
	}
}
