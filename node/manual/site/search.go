package site

import (
	"encoding/json/v2"
	"net/http"
	"path"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// hit is a result of the search, for the page of results and for the web UI.
type hit struct {
	Title   string `json:"title"`
	Section string `json:"section"`
	URL     string `json:"url"`
	Excerpt string `json:"excerpt"`
}

func (s *site) search(query string) (hits []hit, err error) {
	found, err := s.manual.Search(query)
	for _, f := range found {
		url := strings.TrimSuffix(Path+f.Page.Name+"#"+f.Anchor, "#")
		hits = append(hits, hit{Title: f.Page.Title, Section: f.Section, URL: url, Excerpt: f.Excerpt})
	}
	return hits, err
}

func (s *site) showSearch(w http.ResponseWriter, query string) error {
	hits, err := s.search(query)
	if err != nil {
		return s.layout.write(w, http.StatusBadRequest, view{Title: "Search", Notice: err.Error()})
	}

	shown := view{Title: "Search", Query: query, Hits: hits}
	if len(hits) == 0 {
		shown.Notice = "The manual has nothing about these words. Try other words, or choose a page."
	}
	return s.layout.write(w, http.StatusOK, shown)
}

// showMissing offers the pages that fit the words of a wrong address.
func (s *site) showMissing(w http.ResponseWriter, name string) error {
	hits, _ := s.search(strings.TrimSuffix(path.Base(name), ".md")) // a name that is too long has no hits
	return s.layout.write(w, http.StatusNotFound, view{Title: "No such page", Notice: "The manual has no page at this address.", Hits: hits})
}

func (s *site) sendHits(w http.ResponseWriter, query string) error {
	hits, err := s.search(query)
	if err != nil {
		return sendJSON(w, api.Invalid.Status(), map[string]any{"error": api.Errorf(api.Invalid, "q", "%v", err)})
	}
	return sendJSON(w, http.StatusOK, map[string]any{"hits": hits})
}

func sendJSON(w http.ResponseWriter, status int, body any) error {
	raw, err := json.Marshal(body)
	if err != nil {
		return err
	}

	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(raw) // the reader went away
	return nil
}
