package site

import (
	"bytes"
	"errors"
	"html/template"
	"net/http"

	"github.com/belfryhq/belfry/node/manual/search"
)

// layout is what all pages share: the search field and the navigation.
type layout struct {
	template *template.Template
	chapters []chapter
}

// chapter is a section of the contents page.
type chapter struct {
	Title  string
	Groups []group
}

// group has the links below one heading of a chapter.
type group struct {
	Title string // "" for the links that follow the chapter's own heading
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

func newLayout(manual *search.Manual) (*layout, error) {
	contents := manual.Page(search.Contents)
	if contents == nil {
		return nil, errors.New("the contents page is missing")
	}

	parsed, err := template.ParseFS(assets, "layout.html")
	if err != nil {
		return nil, err
	}

	return &layout{template: parsed, chapters: chaptersOf(contents)}, nil
}

// chaptersOf leaves out the links of the introduction.
func chaptersOf(contents *search.Page) (chapters []chapter) {
	for _, section := range contents.Sections[1:] {
		var added group
		for _, listed := range section.Links {
			added.Links = append(added.Links, link{Text: listed.Text, URL: urlOf(contents, listed.Target)})
		}

		if section.Level == 2 || len(chapters) == 0 {
			chapters = append(chapters, chapter{Title: section.Heading})
		} else {
			added.Title = section.Heading
		}

		last := &chapters[len(chapters)-1]
		last.Groups = append(last.Groups, added)
	}
	return chapters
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
