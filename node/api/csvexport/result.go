package csvexport

import (
	"bytes"
	"encoding/csv"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"io"
	"regexp"
	"slices"

	"github.com/belfryhq/belfry/node/api"
)

// This file writes a result that is a list of records as CSV.

// columnsMax bounds the file, in which each record has a cell for the keys of all others. The web UI has the same limit.
const columnsMax = 200

var (
	number = regexp.MustCompile(`^-?\d+(\.\d+)?([eE][+-]?\d+)?$`)
	// A spreadsheet keeps 15 digits of a number, and drops the zeros that begin a postcode.
	fragileDigits = regexp.MustCompile(`^(-?\d{16,}(\.\d+)?|0\d+)$`)
)

type fields map[string]jsontext.Value

// WriteResult writes a line for each record. The columns are the keys, in the order in which they first occur.
// It writes nothing if the result is not a list of records.
func WriteResult(w io.Writer, result jsontext.Value) error {
	var records []fields
	err := json.Unmarshal(result, &records, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	keys := keysOf(result)
	if err != nil || len(keys) == 0 || len(keys) > columnsMax {
		return api.Errorf(api.Invalid, "id", "the run's result is not a list of records with 1 to %d keys: read it with run.get", columnsMax)
	}

	if _, err := io.WriteString(w, "\uFEFF"); err != nil { // without it, Excel does not read UTF-8
		return err
	}

	out := csv.NewWriter(w)
	out.UseCRLF = true

	cells := make([]string, len(keys))
	for n, key := range keys {
		cells[n] = asText(key)
	}
	_ = out.Write(cells) // out keeps its error

	for _, values := range records {
		for n, key := range keys {
			cells[n] = cellOf(values[key], n == 0 && len(keys) > 1)
		}
		_ = out.Write(cells)
	}

	out.Flush()
	return out.Error()
}

// keysOf stops when it has more than columnsMax.
func keysOf(result jsontext.Value) (keys []string) {
	const recordDepth = 2

	d := jsontext.NewDecoder(bytes.NewReader(result), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	for len(keys) <= columnsMax {
		token, err := d.ReadToken()
		if err != nil {
			break
		}

		_, tokensRead := d.StackIndex(d.StackDepth())
		isKey := d.StackDepth() == recordDepth && tokensRead%2 == 1
		if isKey && !slices.Contains(keys, token.String()) {
			keys = append(keys, token.String())
		}
	}
	return keys
}

// cellOf keeps negative numbers usable, unless one leads a line: a spreadsheet that splits at semicolons would read that
// whole line as a formula.
func cellOf(value jsontext.Value, leads bool) string {
	var text string
	if json.Unmarshal(value, &text, jsontext.AllowInvalidUTF8(true)) != nil {
		text = string(value)
	}

	switch {
	case fragileDigits.MatchString(text):
		return "'" + text
	case number.MatchString(text) && !leads:
		return text
	}
	return asText(text)
}
