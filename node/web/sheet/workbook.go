package sheet

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"time"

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

// gapMax is how many columns a value may lie beyond all earlier ones. A stray value, typically in the last column XFD,
// would make its row thousands of cells wide.
const gapMax = 1000

// workbook has what the sheets of a file share.
type workbook struct {
	file    *excelize.File
	texts   []string        // the shared strings
	formats []*numberFormat // by style
	printer *printer
	dayZero time.Time
	// hasStandIns says that the stored results of formulas are not real. Libraries that write formulas do not calculate
	// them, and ask the spreadsheet to.
	hasStandIns bool
}

// workbookSheet streams the rows of a sheet.
type workbookSheet struct {
	book   *workbook
	rows   *partReader
	skip   int // the lines above the first that counts
	width  int // of the widest row so far
	merged mergedCells
}

func (r *importer) openWorkbook(skip int) (sheet, error) {
	file, err := unpack(r.in.File, r.limits)
	if err != nil {
		return nil, err
	}

	book, err := workbookOf(file, r.in.DecimalMark == comma)
	if err != nil {
		return nil, errDamaged(err)
	}

	r.file.Sheets = book.filledSheets()
	n, err := chooseSheet(file.GetSheetList(), r.in.Sheet, r.file.Sheets)
	if err != nil {
		return nil, err
	}

	content := xmlOfSheet(file, file.WorkBook.Sheets.Sheet[n].ID)
	return &workbookSheet{book: book, rows: newPartReader(file, content), skip: skip, merged: mergedCellsOf(content)}, nil
}

func workbookOf(file *excelize.File, usesComma bool) (*workbook, error) {
	w := &workbook{file: file, formats: formatsOf(file), dayZero: dayZero}

	if calculation := file.WorkBook.CalcPr; calculation != nil && calculation.FullCalcOnLoad != nil {
		w.hasStandIns = *calculation.FullCalcOnLoad
	}

	from1904 := file.WorkBook.WorkbookPr != nil && file.WorkBook.WorkbookPr.Date1904
	if from1904 {
		w.dayZero = dayZeroOf1904
	}

	var err error
	w.texts, err = sharedStringsOf(file)
	if err != nil {
		return nil, err
	}

	w.printer, err = newPrinter(from1904, usesComma)
	return w, err
}

func (w *workbook) formatOf(style int) *numberFormat {
	if style < 0 || style >= len(w.formats) {
		return &numberFormat{}
	}
	return w.formats[style]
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

	options := excelize.Options{UnzipSizeLimit: most.unpackedBytes, UnzipXMLSizeLimit: most.unpackedBytes}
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
func (w *workbook) filledSheets() (names []string) {
	for _, s := range w.file.WorkBook.Sheets.Sheet {
		if s.State != "" && s.State != "visible" {
			continue
		}

		rows := newPartReader(w.file, xmlOfSheet(w.file, s.ID))
		if _, err := nextFilled(&workbookSheet{book: w, rows: rows}); !errors.Is(err, io.EOF) {
			names = append(names, s.Name)
		}
	}
	return names
}

// chooseSheet returns an index of all.
func chooseSheet(all []string, chosen string, filled []string) (int, error) {
	n := slices.IndexFunc(all, func(name string) bool { return foldedHead(name) == foldedHead(chosen) })

	switch {
	case len(all) == 0:
		return 0, errFile("it is an archive, and no .xlsx workbook: save it as .xlsx or CSV")
	case chosen == "" && len(filled) == 0:
		return 0, errFile("it is empty")
	case chosen == "":
		return slices.Index(all, filled[0]), nil
	case n < 0:
		return 0, api.Errorf(api.Invalid, "sheet", "there is no sheet %.60q: the workbook has %s", chosen, strings.Join(all, ", "))
	}
	return n, nil
}

func (s *workbookSheet) next() (sheetRow, error) {
	stored, err := s.rows.nextRow()

	switch {
	case errors.Is(err, io.EOF):
		return sheetRow{}, err
	case err != nil:
		return sheetRow{}, errDamaged(err)
	case stored.line <= s.skip:
		return sheetRow{}, nil
	}

	row := sheetRow{line: stored.line, hidden: stored.hidden, hasOwnCells: true, cells: make([]cell, 0, len(stored.cells))}
	for _, c := range stored.cells {
		if c.column > s.width+gapMax || c.column >= excelize.MaxColumns {
			name, _ := excelize.ColumnNumberToName(c.column) // only a cell without a name can lie beyond the last
			return row, errFile("line %d has a value in column %s, far from the other columns: delete that column", row.line, name)
		}

		s.width = max(s.width, c.column)
		row.cells = append(row.cells, make([]cell, max(0, c.column-len(row.cells)))...)

		row.cells[c.column-1], err = s.book.cellOf(c)
		if err != nil {
			return row, errDamaged(err)
		}
	}

	row.cells = s.merged.fill(row.line, row.cells)
	return row, nil
}
