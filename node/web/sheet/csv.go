package sheet

import (
	"bytes"
	"encoding/csv"
	"errors"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/belfryhq/belfry/node/api"
)

// decode converts CSV in UTF-8, or in UTF-16 with a byte order mark, to UTF-8 without a mark.
func decode(file []byte) ([]byte, error) {
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), file)
	isConverted := !bytes.HasSuffix(file, text)

	switch {
	case bytes.IndexByte(text, 0) >= 0:
		return nil, errFile("the file has NUL bytes, like a binary file, UTF-32, or UTF-16 without a byte order mark: save it as CSV UTF-8")
	case err != nil, isConverted && bytes.ContainsRune(text, utf8.RuneError): // the decoder puts U+FFFD in the place of bad bytes
		return nil, errFile("the file is damaged UTF-16: export it again, as CSV UTF-8")
	case !utf8.Valid(text):
		return nil, api.Errorf(api.Invalid, "encoding", "the file is not UTF-8: choose its encoding, or save it as CSV UTF-8")
	}
	return text, nil
}

// csvSheet reads the rows of CSV.
type csvSheet struct {
	reader *csv.Reader
	above  int // the lines of the file that the reader does not see
}

// newCSV begins after some lines, such as a title.
func newCSV(text []byte, skip int) *csvSheet {
	// encoding/csv would take Excel's CSV for Macintosh, whose lines end with CR, for one row. Python's csv on Windows writes CR CR LF.
	if end := bytes.IndexAny(text, "\r\n"); end >= 0 && text[end] == '\r' && !bytes.HasPrefix(text[end:], []byte("\r\n")) {
		text = []byte(strings.NewReplacer("\r\r\n", "\n", "\r", "\n").Replace(string(text)))
	}

	for n := 0; n < skip && len(text) > 0; n++ {
		_, text, _ = bytes.Cut(text, []byte("\n"))
	}

	reader := csv.NewReader(bytes.NewReader(text))
	reader.Comma = separator(text)
	reader.FieldsPerRecord = -1
	reader.ReuseRecord = true

	// Copied cells have their quotes as they are, as in 27" screen. In a quoted cell, LazyQuotes could swallow the next rows.
	hasQuotedCell := bytes.HasPrefix(text, []byte(`"`)) || bytes.Contains(text, []byte("\t\"")) || bytes.Contains(text, []byte("\n\""))
	reader.LazyQuotes = reader.Comma == '\t' && !hasQuotedCell

	return &csvSheet{reader: reader, above: skip}
}

func (s *csvSheet) next() (sheetRow, error) {
	texts, err := s.reader.Read()
	if wrong, ok := errors.AsType[*csv.ParseError](err); ok {
		return sheetRow{}, errFile("line %d: the quotes are wrong (%v): write a quote in a value twice and put the value in quotes, or import the .xlsx workbook",
			s.above+wrong.StartLine, wrong.Err)
	}
	if err != nil {
		return sheetRow{}, err
	}

	line, _ := s.reader.FieldPos(0)
	return textRow(s.above+line, texts), nil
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
