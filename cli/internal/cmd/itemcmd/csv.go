package itemcmd

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/cli/internal/batchfile"
)

// Columns of items: fields, of which data and retry hold JSON, and data.KEY for the argument KEY.
const (
	columns    = " name description run_date_time after key again time_zone function automation running_user priority status id data retry start_within "
	dataColumn = "data."
)

// fieldName returns the name that the API gives a field, from "Run Date Time" and the like.
func fieldName(written string) string {
	return strings.ReplaceAll(strings.ToLower(strings.TrimSpace(written)), " ", "_")
}

func isColumn(name string) bool { return strings.Contains(columns, " "+name+" ") }

// readCSVItems reads items from CSV in any form that spreadsheets write.
func readCSVItems(text []byte) ([]batchfile.Row, error) {
	if end := bytes.IndexAny(text, "\r\n"); end >= 0 && text[end] == '\r' && !bytes.HasPrefix(text[end:], []byte("\r\n")) {
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n")) // Excel's CSV for Macintosh
	}
	r := csv.NewReader(bytes.NewReader(text))
	r.Comma = separator(text)
	r.FieldsPerRecord = -1
	var heads []string
	var rows []batchfile.Row
	for {
		cells, err := r.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, quoteError(err)
		}
		line, _ := r.FieldPos(0)
		if isBlank(cells) || heads == nil && (strings.HasPrefix(cells[0], "sep=") || strings.HasPrefix(cells[0], "#")) {
			continue // textfile.ToUTF8 has read # coding: cp1252
		}
		if heads == nil {
			if heads, err = readHeads(line, cells); err != nil {
				return nil, err
			}
			continue
		}
		item, err := itemOf(heads, cells)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", line, err)
		}
		rows = append(rows, batchfile.Row{At: line, Item: item})
	}
	if heads == nil {
		return nil, errors.New("it is empty")
	}
	return rows, nil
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
				best, most = r, n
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

// quoteError rewords an error about quotes.
func quoteError(err error) error {
	if wrong, ok := errors.AsType[*csv.ParseError](err); ok {
		return fmt.Errorf(`line %d: the quotes are wrong (%w): write a quote in a value twice, and put the value in quotes`, wrong.StartLine, wrong.Err)
	}
	return err
}

// readHeads reads the names of the columns. Fields may be in upper case. Keys are case-sensitive, so DATA.TO is an error:
// a program that writes all names in capitals may mean data.to.
func readHeads(line int, cells []string) ([]string, error) {
	heads := make([]string, len(cells))
	for n, cell := range cells {
		head := strings.TrimSpace(cell)
		if prefix, key, found := strings.Cut(head, "."); found && strings.EqualFold(prefix+".", dataColumn) {
			if prefix == "DATA" && key == strings.ToUpper(key) && key != strings.ToLower(key) {
				return nil, fmt.Errorf("line %d: there is no field %q: write data.%s or data.%s, as the function names the argument", line, cell, strings.ToLower(key), key)
			}
			head = dataColumn + key
		} else if head = fieldName(head); head != "" && !isColumn(head) {
			if slices.ContainsFunc(cells, func(other string) bool { return isColumn(fieldName(other)) }) {
				return nil, fmt.Errorf("line %d: there is no field %q: remove the column, or name it data.%s if it is an argument", line, cell, strings.TrimSpace(cell))
			}
			return nil, fmt.Errorf("line %d: there is no field %q: the first line names the fields name, run_date_time, function and so on, and arguments as data.KEY", line, cell)
		}
		if head != "" && slices.Contains(heads[:n], head) {
			return nil, fmt.Errorf("line %d: two columns are named %s: remove one", line, head)
		}
		heads[n] = head
	}
	return heads, nil
}

// itemOf makes an item of a line. It ignores empty cells.
func itemOf(heads, cells []string) (jsontext.Value, error) {
	item, data := map[string]any{}, map[string]any{}
	for n := range max(len(heads), len(cells)) {
		head, cell := "", ""
		if n < len(heads) {
			head = heads[n]
		}
		if n < len(cells) {
			cell = strings.TrimSpace(cells[n])
		}
		key, isData := strings.CutPrefix(head, dataColumn)
		switch {
		case cell == "":
		case isData:
			data[key] = cell
		case head == "":
			return nil, fmt.Errorf("column %d has the value %q and no name: name the column in the first line", n+1, cell)
		case (head == "data" || head == "retry") && jsontext.Value(cell).IsValid():
			item[head] = jsontext.Value(cell)
		default:
			item[head] = cell // Belfry checks it
		}
	}
	if len(data) > 0 {
		if whole := item["data"]; whole != nil {
			var more map[string]jsontext.Value
			if object, _ := whole.(jsontext.Value); json.Unmarshal(object, &more) != nil {
				return nil, fmt.Errorf("data must be a JSON object, not %s", whole)
			}
			for key, value := range more {
				if _, twice := data[key]; twice {
					return nil, fmt.Errorf("%q is in data and in a column of its own: remove one", key)
				}
				data[key] = value
			}
		}
		item["data"] = data
	}
	return json.Marshal(item, json.Deterministic(true))
}
