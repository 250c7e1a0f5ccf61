package itemfile

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/batchfile"
)

// sheet reads the rows of CSV in any form that spreadsheets write.
type sheet struct {
	text   []byte
	reader *csv.Reader
	above  int // the lines of the file before text
	header sheetRow
	// anyNames says that columns need not be named after fields, so the first may be named #.
	anyNames bool
}

type sheetRow struct {
	line  int
	cells []string
}

// newSheet begins after some lines, such as a title.
func newSheet(text []byte, skip int) *sheet {
	if end := bytes.IndexAny(text, "\r\n"); end >= 0 && text[end] == '\r' && !bytes.HasPrefix(text[end:], []byte("\r\n")) {
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n")) // Excel's CSV for Macintosh
	}

	for n := 0; n < skip && len(text) > 0; n++ {
		_, text, _ = bytes.Cut(text, []byte("\n"))
	}

	s := &sheet{text: text, reader: csv.NewReader(bytes.NewReader(text)), above: skip}
	s.reader.Comma = separator(text)
	s.reader.FieldsPerRecord = -1
	return s
}

func (s *sheet) readHeader() error {
	for row, err := range s.rows {
		if err != nil {
			return err
		}

		if !strings.HasPrefix(row.cells[0], "sep=") && !s.isComment(row.cells) {
			s.header = row
			return nil
		}
	}
	return errors.New("it is empty")
}

// isComment recognizes a line such as # coding: cp1252.
func (s *sheet) isComment(cells []string) bool {
	isHeader := s.anyNames && cells[0] == "#" && !isBlank(cells[1:])
	return strings.HasPrefix(cells[0], "#") && !isHeader
}

// rows yields the remaining rows that have a value.
func (s *sheet) rows(yield func(sheetRow, error) bool) {
	for {
		row, err := s.next()
		switch {
		case errors.Is(err, io.EOF):
			return
		case err != nil:
			yield(row, err)
			return
		case isBlank(row.cells):
		case !yield(row, nil):
			return
		}
	}
}

func (s *sheet) next() (sheetRow, error) {
	from := s.reader.InputOffset()
	cells, err := s.reader.Read()
	if err == nil {
		line, _ := s.reader.FieldPos(0)
		return sheetRow{s.above + line, cells}, nil
	}

	wrong, ok := errors.AsType[*csv.ParseError](err)
	if !ok {
		return sheetRow{}, err
	}

	// Copied cells have their quotes as they are, as in 27" screen.
	line := s.above + wrong.StartLine
	written := strings.Trim(string(s.text[from:s.reader.InputOffset()]), "\r\n")
	if s.reader.Comma == '\t' && !strings.Contains("\t"+written, "\t\"") {
		return sheetRow{line, strings.Split(written, "\t")}, nil
	}
	return sheetRow{}, fmt.Errorf(`line %d: the quotes are wrong (%w): write a quote in a value twice, and put the value in quotes`, line, wrong.Err)
}

// newFile returns a file for the items of the sheet.
func (s *sheet) newFile() *File {
	return &File{File: batchfile.File{InLines: true}, pointIsDecimal: s.reader.Comma == ','}
}

// separator returns the character between cells: of comma, semicolon and tab, the one that is
// most frequent in the first line with any of them.
func separator(text []byte) rune {
	if rest, found := bytes.CutPrefix(text, []byte("sep=")); found && len(rest) > 0 {
		return rune(rest[0])
	}
	for line := range bytes.Lines(text) {
		best, most := ',', 0
		for _, r := range ",;\t" {
			if n := bytes.Count(line, []byte(string(r))); n > most {
				best = r
				most = n
			}
		}
		if most > 0 {
			return best
		}
	}
	return ','
}

func isBlank(cells []string) bool {
	return !slices.ContainsFunc(cells, func(cell string) bool { return strings.TrimSpace(cell) != "" })
}
