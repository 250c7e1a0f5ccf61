package sheet

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/belfryhq/belfry/node/api"
)

const (
	zipStart = "PK\x03\x04"
	oleStart = "\xd0\xcf\x11\xe0" // an .xls file, or a workbook with a password
)

// IsWorkbook reports whether a file is meant as a workbook, and so is no text.
func IsWorkbook(file []byte) bool {
	return bytes.HasPrefix(file, []byte(zipStart)) || bytes.HasPrefix(file, []byte(oleStart))
}

// workbookSheet streams the rows of a sheet. Excelize's other calls load all of it, with a cell for each gap in a row.
type workbookSheet struct {
	rows   *excelize.Rows
	line   int
	merged mergedCells
}

func (r *importer) openWorkbook(skip int) (sheet, error) {
	book, err := unpack(r.in.File, r.limits)
	if err != nil {
		return nil, err
	}

	markCells(book)
	usePlainFormats(book)

	r.file.Sheets = filledSheets(book)
	name, err := chooseSheet(book, r.in.Sheet, r.file.Sheets)
	if err != nil {
		return nil, err
	}

	rows, err := book.Rows(name)
	if err != nil {
		return nil, errDamaged(err)
	}

	s := &workbookSheet{rows: rows, merged: mergedCellsOf(book, name)}
	for s.line < skip && rows.Next() {
		s.line++
	}
	return s, nil
}

// unpack keeps all parts in memory, so the workbook has no temporary file to remove.
func unpack(file []byte, most limits) (*excelize.File, error) {
	if bytes.HasPrefix(file, []byte(oleStart)) {
		return nil, errFile("it is an old .xls workbook, or has a password: save it as .xlsx without a password")
	}

	archive, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return nil, errDamaged(err)
	}

	left := most.unpackedBytes
	for _, part := range archive.File { // reading a part fails beyond the size that it declares
		size := part.FileInfo().Size()
		if size < 0 || size > left {
			return nil, most.exceeded()
		}
		left -= size
	}

	options := excelize.Options{UnzipSizeLimit: most.unpackedBytes, UnzipXMLSizeLimit: most.unpackedBytes, ShortDatePattern: dateFormat}
	book, err := excelize.OpenReader(bytes.NewReader(file), options)
	if err != nil {
		return nil, errDamaged(err)
	}
	return book, nil
}

func errDamaged(err error) error {
	return errFile("it is damaged, or no .xlsx workbook (%.200v): save it as .xlsx or CSV", err)
}

// filledSheets returns the names of the visible sheets that are not empty.
func filledSheets(book *excelize.File) (names []string) {
	for n, name := range book.GetSheetList() {
		rows, err := book.Rows(name)
		if state := book.WorkBook.Sheets.Sheet[n].State; err != nil || state != "" && state != "visible" {
			continue
		}

		if _, err := nextFilled(&workbookSheet{rows: rows}); !errors.Is(err, io.EOF) {
			names = append(names, name)
		}
	}
	return names
}

func chooseSheet(book *excelize.File, chosen string, filled []string) (string, error) {
	all := book.GetSheetList()
	n := slices.IndexFunc(all, func(name string) bool { return foldedHead(name) == foldedHead(chosen) })

	switch {
	case len(all) == 0:
		return "", errFile("it is an archive, and no .xlsx workbook: save it as .xlsx or CSV")
	case chosen == "" && len(filled) == 0:
		return "", errFile("it is empty")
	case chosen == "":
		return filled[0], nil
	case n < 0:
		return "", api.Errorf(api.Invalid, "sheet", "there is no sheet %.60q: the workbook has %s", chosen, strings.Join(all, ", "))
	}
	return all[n], nil
}

func (s *workbookSheet) next() (sheetRow, error) {
	if !s.rows.Next() {
		if err := s.rows.Error(); err != nil {
			return sheetRow{}, errDamaged(err)
		}
		return sheetRow{}, io.EOF
	}

	s.line++
	row := sheetRow{line: s.line, hidden: s.rows.GetRowOpts().Hidden, hasOwnCells: true}

	values, err := s.rows.Columns()
	if err != nil {
		return row, errDamaged(err)
	}

	row.cells = make([]cell, len(values))
	for n, value := range values {
		row.cells[n] = workbookCell(value)
	}

	row.cells = s.merged.fill(row.line, row.cells)
	return row, nil
}
