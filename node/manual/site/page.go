package site

import (
	"html/template"
	"net/http"
	"path"
	"strings"

	"github.com/belfryhq/belfry/node/manual/search"
)

// repository has the files outside the manual that its pages link to.
const repository = "https://github.com/belfryhq/belfry/blob/main/"

// outlineSectionsMin is the number of sections from which a page lists them.
const outlineSectionsMin = 3

func (s *site) showPage(w http.ResponseWriter, page *search.Page) error {
	var content strings.Builder
	if err := page.WriteHTML(&content, func(target string) string { return urlOf(page, target) }); err != nil {
		return err
	}

	shown := view{Title: page.Title, URL: urlOf(page, path.Base(page.Name)+".md"), Content: template.HTML(content.String())}
	for _, section := range page.Sections {
		if section.Level == 2 {
			shown.Outline = append(shown.Outline, link{Text: section.Heading, URL: "#" + section.Anchor})
		}
	}
	if len(shown.Outline) < outlineSectionsMin {
		shown.Outline = nil
	}

	return s.layout.write(w, http.StatusOK, shown)
}

// urlOf translates the target of a link in a page's file to an address in the browser.
func urlOf(page *search.Page, target string) string {
	file, anchor, _ := strings.Cut(target, "#")
	if file == "" || strings.Contains(file, ":") {
		return target
	}

	file = path.Join(path.Dir(page.Name), file)
	url := Path + strings.TrimSuffix(file, ".md")
	switch {
	case strings.HasPrefix(file, ".."):
		url = repository + path.Join("node/manual", file)
	case file == search.Contents+".md":
		url = Path
	}

	return strings.TrimSuffix(url+"#"+anchor, "#")
}
