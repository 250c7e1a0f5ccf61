package sheet

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

type sheetRow struct {
	line   int
	cells  []cell
	hidden bool
	// hasOwnCells is true in a workbook. In CSV, a separator within a value shifts the cells after it.
	hasOwnCells bool
}

// at returns an empty cell beyond the end of the row.
func (r sheetRow) at(column int) cell {
	if column < len(r.cells) {
		return r.cells[column]
	}
	return cell{}
}

func isBlank(cells []cell) bool {
	return !slices.ContainsFunc(cells, func(c cell) bool { return c.text != "" })
}

// sheet is CSV or a sheet of a workbook.
type sheet interface {
	// next returns io.EOF after the last row.
	next() (sheetRow, error)
}

// nextFilled returns the next row that has a value.
func nextFilled(s sheet) (sheetRow, error) {
	for {
		row, err := s.next()
		if err != nil || !isBlank(row.cells) {
			return row, err
		}
	}
}

// readSheet makes a row of each line below the header.
func (r *importer) readSheet(ctx context.Context) error {
	s, err := r.open()
	if err != nil {
		return err
	}

	header, err := r.readHeader(s)
	if err != nil {
		return err
	}

	m, err := r.mapColumns(header)
	if err != nil {
		return err
	}

	l, err := newList(r.in, m)
	if err != nil {
		return err
	}

	m.byField = m.orderByField()
	m.valueFields = slices.Sorted(maps.Keys(m.values))
	r.file.mapping = m

	var size sheetSize
	from := header
	if !r.in.NoHeader {
		from, err = nextFilled(s)
	}

	for ; err == nil && ctx.Err() == nil; from, err = nextFilled(s) {
		own, merged := m.countUsedCells(from)
		if merged > 0 && own == 0 { // such as the second position of an invoice
			continue
		}
		if l.leavesOut(from) {
			r.file.Skipped++
			r.file.SkippedRows = append(r.file.SkippedRows, l.identityOf(from))
			continue
		}
		if merged > 0 {
			r.note("some rows repeat a merged cell, and each of them becomes an item")
		}

		row := r.rowOf(m, from)
		if row.Refusal != nil && r.in.Exact && row.Item == nil {
			return errFile("line %d: %s", row.Line, row.Refusal.Message)
		}
		if len(r.file.Rows) == cap(r.file.Rows) { // append grows a long slice by only a quarter, so it would copy each row five times
			r.file.Rows = slices.Grow(r.file.Rows, len(r.file.Rows))
		}
		r.file.Rows = append(r.file.Rows, row)
		l.identify(r.file.Rows, from)

		size.add(from, row)
		if size.rows > r.limits.rows || size.cells > r.limits.cells || size.itemBytes > r.limits.itemBytes {
			return r.limits.exceeded()
		}
	}

	r.file.UniqueColumn = l.uniqueColumn()

	if size.hidden > 0 {
		r.note("the workbook hides %d of these rows, and they are imported too: delete those that you do not want, or leave them out by a column", size.hidden)
	}

	if errors.Is(err, io.EOF) {
		return nil
	}
	return errors.Join(err, ctx.Err())
}

type sheetSize struct{ rows, hidden, cells, itemBytes int }

func (s *sheetSize) add(from sheetRow, row Row) {
	s.rows++
	s.cells += len(from.cells)
	s.itemBytes += len(row.Item)

	if from.hidden {
		s.hidden++
	}
}

func (r *importer) open() (sheet, error) {
	skip := max(r.in.HeaderLine, 1) - 1
	r.isWorkbook = IsWorkbook(r.in.File)
	if r.isWorkbook {
		return r.openWorkbook(skip)
	}

	if r.in.Sheet != "" {
		return nil, api.Errorf(api.Invalid, "sheet", "only a workbook has sheets: choose none for CSV")
	}

	text, err := decode(r.in.File)
	if err != nil {
		return nil, err
	}

	s := newCSV(text, skip)
	if bytes.Count(text, []byte(string(s.reader.Comma))) > r.limits.cells {
		return nil, r.limits.exceeded()
	}

	r.forms.pointIsDecimal = s.reader.Comma == ','
	return s, nil
}

// readHeader returns the first row that is no comment.
func (r *importer) readHeader(s sheet) (sheetRow, error) {
	for {
		row, err := nextFilled(s)
		switch {
		case errors.Is(err, io.EOF):
			return row, errFile("it is empty")
		case err != nil:
			return row, err
		case len(row.cells) > r.limits.columns:
			return row, r.limits.exceeded()
		case !r.isComment(row.cells):
			return row, nil
		}
	}
}

// isComment recognizes a line such as # coding: cp1252, and sep=; of Excel. A first column may be named # too.
func (r *importer) isComment(cells []cell) bool {
	first := cells[0].text
	isRow := !r.in.Exact && (first == "#" || r.in.NoHeader) && !isBlank(cells[1:])
	return strings.HasPrefix(first, "sep=") || strings.HasPrefix(first, "#") && !isRow
}

func errFile(format string, args ...any) error {
	return api.Errorf(api.Invalid, "file", format, args...)
}
