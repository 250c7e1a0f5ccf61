// Package site serves the manual as web pages. They need no script, no login and no ready node.
//
//	/docs/                   the contents
//	/docs/NAME               a page, and NAME.md its source
//	/docs/?q=WORDS           the search, and search.json?q=WORDS its hits for the web UI
package site

import (
	"embed"
	"io/fs"
	"log/slog"
	"net/http"
	"path"
	"strings"
	"sync"

	"github.com/klauspost/compress/gzhttp"

	"github.com/belfryhq/belfry/node/manual/search"
)

// Path is where the site begins.
const Path = "/docs/"

// contentPolicy differs from that of the web UI: it allows the search form, and no requests by scripts.
const contentPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

//go:embed layout.html manual.css manual.js
var assets embed.FS

// New returns the handler of Path and all paths below it. It reads the files at its first request.
func New(files fs.FS, logger *slog.Logger) http.HandlerFunc {
	load := sync.OnceValues(func() (*site, error) { return newSite(files) })

	return gzhttp.GzipHandler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", contentPolicy)
		w.Header().Set("Cache-Control", "no-cache") // an upgrade changes the pages

		s, err := load()
		if err == nil {
			err = s.serve(w, r)
		}
		if err != nil {
			logger.Error("the manual cannot be shown", "error", err)
			http.Error(w, "the manual cannot be shown: see the node's log", http.StatusInternalServerError)
		}
	}))
}

// site is the manual with its layout.
type site struct {
	files  fs.FS
	manual *search.Manual
	layout *layout
}

func newSite(files fs.FS) (*site, error) {
	manual, err := search.Load(files)
	if err != nil {
		return nil, err
	}

	layout, err := newLayout(manual)
	if err != nil {
		return nil, err
	}
	return &site{files: files, manual: manual, layout: layout}, nil
}

func (s *site) serve(w http.ResponseWriter, r *http.Request) error {
	name := strings.Trim(strings.TrimPrefix(r.URL.Path+"/", Path), "/")
	query := strings.TrimSpace(r.URL.Query().Get("q"))
	page := s.manual.Page(strings.TrimSuffix(name, ".md"))

	switch {
	case name == "" && query != "":
		return s.showSearch(w, query)
	case name == "":
		return s.showPage(w, s.manual.Page(search.Contents))
	case name == "search.json":
		return s.sendHits(w, query)
	case name == "manual.css", name == "manual.js":
		http.ServeFileFS(w, r, assets, name)
	case path.Ext(name) == ".png", path.Ext(name) == ".svg":
		http.ServeFileFS(w, r, s.files, name)
	case page == nil:
		return s.showMissing(w, name)
	case path.Ext(name) == ".md":
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		_, _ = w.Write(page.Source) // the reader went away
	default:
		return s.showPage(w, page)
	}
	return nil
}
