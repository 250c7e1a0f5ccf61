package search

import (
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	tables "github.com/yuin/goldmark/v2/extension/ast"
	"github.com/yuin/goldmark/v2/parser"
	"github.com/yuin/goldmark/v2/renderer/html"
	"github.com/yuin/goldmark/v2/text"
)

var notInAnchors = regexp.MustCompile(`[^\p{L}\p{N} _-]`)

// parse reads Markdown with GitHub's tables.
// It gives headings the anchors that GitHub gives them, so that links work in both places. Those of goldmark differ.
func parse(source []byte) ast.Node {
	document := parser.New(parser.WithExtensions(extension.NewTableParser())).Parse(source)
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
		node.SetAttribute("id", text.NewMultiLineValue(anchor, text.IdentityDecoder))
	})
	return document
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
			plain.WriteString(node.Label.Value(source))
		case *ast.CodeSpan:
			plain.WriteString(node.Value.Value(source))
		case *ast.Text:
			plain.WriteString(node.Value.Value(source))
			if node.SoftLineBreak() {
				plain.WriteByte(' ')
			}
		}
	})
	return plain.String()
}

// WriteHTML renders the page and drops its raw HTML. urlOf translates the targets of its links and pictures.
func (p *Page) WriteHTML(w io.Writer, urlOf func(target string) string) error {
	document := parse(p.Source)
	visit(document, func(node ast.Node) {
		switch node := node.(type) {
		case *ast.Link:
			node.Destination = text.NewSingleLineValue(urlOf(node.Destination.Value(p.Source)), text.IdentityDecoder)
		case *ast.Image:
			node.Destination = text.NewSingleLineValue(urlOf(node.Destination.Value(p.Source)), text.IdentityDecoder)
		case *tables.Table:
			node.SetAttribute("tabindex", text.NewMultiLineValue("0", text.IdentityDecoder)) // keys scroll a wide table
		}
	})

	alignment := extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute) // the content policy forbids styles
	output := html.New(
		html.WithExtensions(extension.NewTableHTMLRenderer(alignment)),
		html.WithNodeRenderer(ast.KindCodeBlock, html.NodeRendererFunc(renderCode)),
	)
	return output.Render(w, p.Source, document)
}
