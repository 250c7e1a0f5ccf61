package itemfile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/node/batchfile"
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

// readCSV reads items from CSV whose first line names their fields.
func readCSV(text []byte) (*File, error) {
	s := newSheet(text, 0)
	if err := s.readHeader(); err != nil {
		return nil, err
	}

	heads, err := readHeads(s.header.line, s.header.cells)
	if err != nil {
		return nil, err
	}

	f := s.newFile()
	for cells, err := range s.rows {
		if err != nil {
			return nil, err
		}

		row, err := rowOf(heads, cells)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", cells.line, err)
		}
		f.Rows = append(f.Rows, row)
	}
	return f, nil
}

func rowOf(heads []string, from sheetRow) (batchfile.Row, error) {
	item, err := itemOf(heads, from.cells)
	row := batchfile.Row{At: from.line, Item: item}

	for n := range min(len(heads), len(from.cells)) {
		if key, isData := strings.CutPrefix(heads[n], dataColumn); isData && strings.TrimSpace(from.cells[n]) != "" {
			row.Cells = append(row.Cells, key)
		}
	}
	return row, err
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
