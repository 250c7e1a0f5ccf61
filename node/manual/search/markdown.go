package search

import (
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	tables "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// dialect is Markdown with GitHub's tables. It drops HTML, and aligns cells without styles, which the content policy forbids.
func dialect() goldmark.Markdown {
	return goldmark.New(goldmark.WithExtensions(extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute))))
}

var notInAnchors = regexp.MustCompile(`[^\p{L}\p{N} _-]`)

// parse gives headings the anchors that GitHub gives them, so that links work in both places. Those of goldmark differ.
func parse(source []byte) ast.Node {
	document := dialect().Parser().Parse(text.NewReader(source))
	uses := map[string]int{}

	visit(document, func(node ast.Node) {
		if node.Kind() != ast.KindHeading {
			return
		}

		words := notInAnchors.ReplaceAllString(strings.ToLower(plainText(node, source)), "")
		base := strings.ReplaceAll(words, " ", "-")
		anchor := base
		if uses[base] > 0 {
			anchor += "-" + strconv.Itoa(uses[base])
		}

		uses[base]++
		node.SetAttributeString("id", []byte(anchor))
	})
	return document
}

func anchorOf(heading *ast.Heading) string {
	id, _ := heading.AttributeString("id")
	anchor, _ := id.([]byte)
	return string(anchor)
}

// visit calls a function for a node and all nodes below it.
func visit(root ast.Node, see func(ast.Node)) {
	see(root)
	for child := root.FirstChild(); child != nil; child = child.NextSibling() {
		visit(child, see)
	}
}

// plainText returns the text of a node without its markup.
func plainText(root ast.Node, source []byte) string {
	var plain strings.Builder
	visit(root, func(node ast.Node) {
		switch node := node.(type) {
		case *tables.TableCell:
			if node.PreviousSibling() != nil && node.HasChildren() {
				plain.WriteString(" · ")
			}
		case *ast.AutoLink:
			plain.Write(node.Label(source))
		case *ast.Text:
			value := node.Value(source)
			if !node.IsRaw() {
				value = util.ResolveEntityNames(util.UnescapePunctuations(value))
			}

			plain.Write(value)
			if node.SoftLineBreak() {
				plain.WriteByte(' ')
			}
		}
	})
	return plain.String()
}

// WriteHTML renders the page. urlOf translates the targets of its links and pictures.
func (p *Page) WriteHTML(w io.Writer, urlOf func(target string) string) error {
	document := parse(p.Source)
	visit(document, func(node ast.Node) {
		switch node := node.(type) {
		case *ast.Link:
			node.Destination = []byte(urlOf(string(node.Destination)))
		case *ast.Image:
			node.Destination = []byte(urlOf(string(node.Destination)))
		case *tables.Table:
			node.SetAttributeString("tabindex", []byte("0")) // keys scroll a wide table
		}
	})

	output := dialect().Renderer()
	output.AddOptions(renderer.WithNodeRenderers(util.Prioritized(codeRenderer{}, 0)))
	return output.Render(w, p.Source, document)
}
