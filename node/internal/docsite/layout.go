package docsite

import (
	"bytes"
	"errors"
	"html/template"
	"net/http"

	"github.com/belfryhq/belfry/node/internal/docs"
)

// layout is what all pages share: the search field and the navigation.
type layout struct {
	template *template.Template
	chapters []chapter
}

// chapter is a section of the contents page.
type chapter struct {
	Title string
	Links []link
}

type link struct {
	Text string
	URL  string
}

// view is what the layout shows: a page of the manual, or the hits of a search.
type view struct {
	Title    string
	Chapters []chapter

	URL     string
	Content template.HTML
	Outline []link

	Query  string
	Notice string
	Hits   []hit
}

func newLayout(manual *docs.Manual) (*layout, error) {
	contents := manual.Page(docs.Contents)
	if contents == nil {
		return nil, errors.New("the contents page is missing")
	}

	parsed, err := template.ParseFS(assets, "layout.html")
	if err != nil {
		return nil, err
	}

	l := &layout{template: parsed}
	for _, section := range contents.Sections[1:] {
		added := chapter{Title: section.Heading}
		for _, listed := range section.Links {
			added.Links = append(added.Links, link{Text: listed.Text, URL: urlOf(contents, listed.Target)})
		}
		l.chapters = append(l.chapters, added)
	}
	return l, nil
}

// write sends nothing if it fails.
func (l *layout) write(w http.ResponseWriter, status int, shown view) error {
	shown.Chapters = l.chapters

	var html bytes.Buffer
	if err := l.template.Execute(&html, shown); err != nil {
		return err
	}

	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = html.WriteTo(w) // the reader went away
	return nil
}
