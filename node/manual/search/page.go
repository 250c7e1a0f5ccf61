package search

import (
	"bytes"
	"io/fs"
	"regexp"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	tables "github.com/yuin/goldmark/v2/extension/ast"
)

// Page is one Markdown file.
type Page struct {
	Name     string // its path without .md
	Title    string
	Keywords []string // further terms by which the search finds it
	Source   []byte
	Sections []Section // the first one begins at the title
}

// Section is a heading, and the text up to the next heading.
type Section struct {
	Heading string
	Anchor  string
	Level   int
	Links   []Link

	start    int      // of its first line in the page's source
	keywords []string // of a comment below its heading
	passages []string // paragraphs, table rows and lines of code, as plain text
}

// Link is a link or a picture, as its page spells it.
type Link struct {
	Text   string
	Target string
}

var keywordsComment = regexp.MustCompile(`(?m)^<!-- keywords: (.*) -->$`)

// ReadPage reads the page with a name such as "reference/cli".
func ReadPage(files fs.FS, name string) (*Page, error) {
	source, err := fs.ReadFile(files, name+".md")
	if err != nil {
		return nil, err
	}

	source = bytes.ReplaceAll(source, []byte("\r\n"), []byte("\n")) // git may convert line ends on Windows
	page := &Page{Name: name, Source: source}

	for block := parse(source).FirstChild(); block != nil; block = block.NextSibling() {
		if heading, ok := block.(*ast.Heading); ok && len(heading.Source()) > 0 {
			page.Sections = append(page.Sections, newSection(heading, source))
		} else if len(page.Sections) > 0 {
			page.Sections[len(page.Sections)-1].read(block, source)
		}
	}

	if len(page.Sections) > 0 {
		page.Title = page.Sections[0].Heading
		page.Keywords = page.Sections[0].keywords
	}
	return page, nil
}

func newSection(heading *ast.Heading, source []byte) Section {
	id, _ := heading.Attribute("id")
	return Section{
		Heading: plainText(heading, source),
		Anchor:  id.Value(source),
		Level:   heading.Level,
		start:   bytes.LastIndexByte(source[:heading.Source()[0].Start], '\n') + 1,
	}
}

// read adds the passages, keywords and links of a block.
func (s *Section) read(block ast.Node, source []byte) {
	visit(block, func(node ast.Node) {
		switch node := node.(type) {
		case *ast.Paragraph, *tables.TableRow:
			s.passages = append(s.passages, plainText(node, source))
		case *ast.CodeBlock:
			for line := range strings.Lines(node.Value.Str(source)) {
				s.passages = append(s.passages, strings.TrimSpace(line))
			}
		case *ast.HTMLBlock:
			if found := keywordsComment.FindSubmatch(node.Value.Bytes(source)); found != nil {
				s.keywords = strings.Split(string(found[1]), ", ")
			}
		case *ast.Link:
			s.Links = append(s.Links, Link{Text: plainText(node, source), Target: node.Destination.Str(source)})
		case *ast.Image:
			s.Links = append(s.Links, Link{Text: plainText(node, source), Target: node.Destination.Str(source)})
		}
	})
}

var commentLine = regexp.MustCompile(`(?m)^<!--.*-->\n+`)

// Markdown returns the section with this anchor and its subsections, or the whole page for "". It leaves out comments.
func (p *Page) Markdown(anchor string) (text string, found bool) {
	source := p.Source
	if anchor != "" {
		source = p.sourceOf(anchor)
	}
	if source == nil {
		return "", false
	}

	return strings.TrimSpace(string(commentLine.ReplaceAll(source, nil))) + "\n", true
}

func (p *Page) sourceOf(anchor string) []byte {
	for n, section := range p.Sections {
		if section.Anchor != anchor {
			continue
		}

		for _, later := range p.Sections[n+1:] {
			if later.Level <= section.Level {
				return p.Source[section.start:later.start]
			}
		}
		return p.Source[section.start:]
	}
	return nil
}

// IsReference reports whether the page is part of the reference, and no guide.
func (p *Page) IsReference() bool { return strings.HasPrefix(p.Name, referenceDir+"/") }
