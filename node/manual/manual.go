// Package manual contains Belfry's manual, for the web server and for belfry docs.
//
// README.md is the table of contents. make generate writes most pages of the folder reference.
package manual

import (
	"bytes"
	"embed"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/belfryhq/belfry/node/manual/search"
)

//go:embed *.md reference/*.md pictures/*.png pictures/*.svg
var files embed.FS

// Files returns the pages and pictures.
func Files() fs.FS { return files }

// Hit is the part of a page that fits a search best.
type Hit struct {
	Title   string `json:"title"`
	Section string `json:"section"` // "" for the beginning of the page
	Path    string `json:"path"`    // for Read
	Excerpt string `json:"excerpt"`
}

// Search returns up to ten pages for some words, the best first. Each call indexes the manual.
func Search(words string) ([]Hit, error) {
	manual, err := search.Load(files)
	if err != nil {
		return nil, err
	}

	found, err := manual.Search(words)
	if err != nil {
		return nil, err
	}

	var hits []Hit
	for _, hit := range found {
		target := strings.TrimSuffix(hit.Page.Name+".md#"+hit.Anchor, "#")
		hits = append(hits, Hit{Title: hit.Page.Title, Section: hit.Section, Path: target, Excerpt: hit.Excerpt})
	}
	return hits, nil
}

// Read returns the Markdown of a page or a section, such as "schedules.md#time-zones". It takes the target of any link
// between pages, so the folder may be missing.
func Read(target string) (string, error) {
	file, anchor, _ := strings.Cut(target, "#")
	name := strings.TrimSuffix(path.Base(file), ".md")

	page, err := search.ReadPage(files, name)
	if err != nil {
		page, err = search.ReadPage(files, "reference/"+name)
	}
	if err != nil {
		return "", fmt.Errorf("the manual has no page %.100q", file)
	}

	text, found := page.Markdown(strings.ToLower(anchor))
	if !found {
		return "", fmt.Errorf("%s.md has no section %.100q", page.Name, anchor)
	}
	return text, nil
}

// ExplainsRunError reports whether the type of a run's error is one of Belfry's own, which reference/run-errors.md lists.
func ExplainsRunError(errorType string) bool {
	page, _ := files.ReadFile("reference/run-errors.md") // it is embedded
	for line := range bytes.Lines(page) {
		if strings.TrimSpace(string(line)) == "## "+errorType {
			return true
		}
	}
	return false
}
