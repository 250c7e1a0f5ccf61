package search

import (
	"io/fs"
	"path"
	"strings"
)

// Contents is the name of the page that lists the others. A git host shows it below the list of files.
const Contents = "README"

// referenceDir has the generated pages.
const referenceDir = "reference"

// Manual is a set of pages. It is safe for concurrent use.
type Manual struct {
	pages map[string]*Page
	index *index
}

// Load reads all Markdown files, and indexes them.
func Load(files fs.FS) (*Manual, error) {
	m := &Manual{pages: map[string]*Page{}, index: newIndex()}
	err := fs.WalkDir(files, ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(file) != ".md" {
			return err
		}

		page, err := ReadPage(files, strings.TrimSuffix(file, ".md"))
		if err != nil {
			return err
		}

		m.pages[page.Name] = page
		if page.Name != Contents { // it names every topic, and explains none
			m.index.add(page)
		}
		return nil
	})
	return m, err
}

// Page returns the page with a name such as "reference/cli", or nil.
func (m *Manual) Page(name string) *Page { return m.pages[name] }
