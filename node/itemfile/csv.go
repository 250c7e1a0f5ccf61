package itemfile

import (
	"bytes"
	"encoding/csv"
	"errors"
	"strings"
)

// csvSheet reads the rows of CSV in any form that spreadsheets write.
type csvSheet struct {
	text   []byte
	reader *csv.Reader
	above  int // the lines of the file before text
}

// newCSV begins after some lines, such as a title.
func newCSV(text []byte, skip int) *csvSheet {
	if end := bytes.IndexAny(text, "\r\n"); end >= 0 && text[end] == '\r' && !bytes.HasPrefix(text[end:], []byte("\r\n")) {
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n")) // Excel's CSV for Macintosh
	}

	for n := 0; n < skip && len(text) > 0; n++ {
		_, text, _ = bytes.Cut(text, []byte("\n"))
	}

	s := &csvSheet{text: text, reader: csv.NewReader(bytes.NewReader(text)), above: skip}
	s.reader.Comma = separator(text)
	s.reader.FieldsPerRecord = -1
	return s
}

func (s *csvSheet) next() (sheetRow, error) {
	from := s.reader.InputOffset()
	texts, err := s.reader.Read()
	if err == nil {
		line, _ := s.reader.FieldPos(0)
		return textRow(s.above+line, texts), nil
	}

	wrong, ok := errors.AsType[*csv.ParseError](err)
	if !ok {
		return sheetRow{}, err
	}

	// Copied cells have their quotes as they are, as in 27" screen.
	line := s.above + wrong.StartLine
	written := strings.Trim(string(s.text[from:s.reader.InputOffset()]), "\r\n")
	if s.reader.Comma == '\t' && !strings.Contains("\t"+written, "\t\"") {
		return textRow(line, strings.Split(written, "\t")), nil
	}
	return sheetRow{}, errFile(`line %d: the quotes are wrong (%v): write a quote in a value twice, and put the value in quotes`, line, wrong.Err)
}

func textRow(line int, texts []string) sheetRow {
	cells := make([]cell, len(texts))
	for n, text := range texts {
		cells[n].text = strings.TrimSpace(text)
	}
	return sheetRow{line: line, cells: cells}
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
