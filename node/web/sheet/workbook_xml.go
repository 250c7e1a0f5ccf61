package sheet

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"io"
	"path"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
)

// storedRow is a row in the XML of a sheet. The rows of Excelize have only strings, and its calls for a single cell load
// the whole sheet, with a cell for each gap in a row.
type storedRow struct {
	line   int
	hidden bool
	cells  []storedCell
}

type storedCell struct {
	column int    // from 1
	kind   string // ST_CellType of ECMA-376, such as s for a shared string
	style  int
	value  string

	hasValue, hasFormula bool
}

// partReader streams the XML of a sheet, or of the shared strings. Its first error ends it.
type partReader struct {
	decoder *xml.Decoder
	line    int
	err     error
}

func newPartReader(book *excelize.File, content []byte) *partReader {
	decoder := xml.NewDecoder(bytes.NewReader(content))
	decoder.CharsetReader = book.CharsetReader
	return &partReader{decoder: decoder}
}

// nextIn returns the next element at any depth, until the element parent ends. "" stands for the whole part.
func (p *partReader) nextIn(parent string) (xml.StartElement, bool) {
	for p.err == nil {
		switch token := p.token(parent).(type) {
		case xml.StartElement:
			return token, true
		case xml.EndElement:
			if token.Name.Local == parent {
				return xml.StartElement{}, false
			}
		}
	}
	return xml.StartElement{}, false
}

func (p *partReader) token(parent string) xml.Token {
	token, err := p.decoder.RawToken()

	p.err = err
	if errors.Is(err, io.EOF) && parent != "" {
		p.err = io.ErrUnexpectedEOF
	}
	return token
}

// text reads the rest of an element that has no others.
func (p *partReader) text(element string) string {
	var text strings.Builder

	for p.err == nil {
		switch token := p.token(element).(type) {
		case xml.CharData:
			text.Write(token)
		case xml.EndElement:
			return text.String()
		}
	}
	return ""
}

// richText joins the runs of a string. It leaves out the phonetic guide of Japanese.
func (p *partReader) richText(element string) string {
	var text strings.Builder

	for child, ok := p.nextIn(element); ok; child, ok = p.nextIn(element) {
		switch child.Name.Local {
		case "t":
			text.WriteString(p.text("t"))
		case "rPh":
			p.nextIn("rPh")
			p.text("t")
		}
	}
	return text.String()
}

// nextRow returns io.EOF after the last row.
func (p *partReader) nextRow() (storedRow, error) {
	for element, ok := p.nextIn(""); ok; element, ok = p.nextIn("") {
		if element.Name.Local == "row" {
			row := p.row(element)
			return row, p.err
		}
	}
	return storedRow{}, p.err
}

func (p *partReader) row(element xml.StartElement) storedRow {
	line, _ := strconv.Atoi(attribute(element, "r"))             // it is optional
	hidden, _ := strconv.ParseBool(attribute(element, "hidden")) // so is this

	p.line = cmp.Or(line, p.line+1)
	row := storedRow{line: p.line, hidden: hidden}
	column := 0

	for child, ok := p.nextIn("row"); ok; child, ok = p.nextIn("row") {
		if child.Name.Local != "c" {
			continue
		}

		c := p.cell(child, column+1)
		column = c.column

		if c.value != "" || c.hasFormula {
			row.cells = append(row.cells, c)
		}
	}
	return row
}

// cell takes the column for a cell that names none.
func (p *partReader) cell(element xml.StartElement, column int) storedCell {
	c := storedCell{column: column, kind: attribute(element, "t")}
	c.style, _ = strconv.Atoi(attribute(element, "s")) // the default is 0

	if name := attribute(element, "r"); name != "" {
		c.column, p.err = excelize.ColumnNameToNumber(strings.Trim(name, "$0123456789"))
	}

	for child, ok := p.nextIn("c"); ok; child, ok = p.nextIn("c") {
		switch child.Name.Local {
		case "f":
			c.hasFormula = true
		case "v":
			c.hasValue = true
			c.value = p.text("v")
		case "is":
			c.hasValue = true
			c.value = p.richText("is")
		}
	}
	return c
}

func attribute(element xml.StartElement, name string) string {
	for _, a := range element.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

func sharedStringsOf(book *excelize.File) (texts []string, _ error) {
	p := newPartReader(book, partOf(book, "xl/sharedStrings.xml"))

	for element, ok := p.nextIn(""); ok; element, ok = p.nextIn("") {
		if element.Name.Local == "si" {
			texts = append(texts, p.richText("si"))
		}
	}

	if !errors.Is(p.err, io.EOF) {
		return nil, p.err
	}
	return texts, nil
}

func partOf(book *excelize.File, name string) []byte {
	content, _ := book.Pkg.Load(name)
	text, _ := content.([]byte)
	return text
}

// xmlOfSheet returns nil if the workbook does not have the part.
func xmlOfSheet(book *excelize.File, id string) []byte {
	workbook := relatedPart(book, "", func(link xml.StartElement) bool { return strings.HasSuffix(attribute(link, "Type"), "/officeDocument") })
	return partOf(book, relatedPart(book, workbook, func(link xml.StartElement) bool { return attribute(link, "Id") == id }))
}

// relatedPart follows a relationship of a part. The part "" is the package.
func relatedPart(book *excelize.File, from string, matches func(xml.StartElement) bool) string {
	folder, name := path.Split(from)
	p := newPartReader(book, partOf(book, folder+"_rels/"+name+".rels"))

	for link, ok := p.nextIn(""); ok; link, ok = p.nextIn("") {
		target := strings.ReplaceAll(attribute(link, "Target"), `\`, "/")

		switch {
		case !matches(link):
		case path.IsAbs(target):
			return path.Clean(target)[1:]
		default:
			return path.Join(folder, target)
		}
	}
	return ""
}
