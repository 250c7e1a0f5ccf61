package sheet

import (
	"archive/zip"
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
)

// formatted is a cell with a number format: a code, or the id of a built-in one.
type formatted struct{ value, format any }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newWorkbook(t testing.TB, rows ...[]any) *excelize.File {
	book := excelize.NewFile()
	for y, row := range rows {
		for x, value := range row {
			name, err := excelize.CoordinatesToCellName(x+1, y+1)
			must(t, err)

			if f, ok := value.(formatted); ok {
				value = f.value
				must(t, book.SetCellStyle("Sheet1", name, name, styleOf(t, book, f.format)))
			}
			must(t, book.SetCellValue("Sheet1", name, value))
		}
	}
	return book
}

func styleOf(t testing.TB, book *excelize.File, format any) int {
	var style excelize.Style
	if code, ok := format.(string); ok {
		style.CustomNumFmt = &code
	} else {
		style.NumFmt = format.(int)
	}

	id, err := book.NewStyle(&style)
	must(t, err)
	return id
}

func saved(t testing.TB, book *excelize.File) string {
	file, err := book.WriteToBuffer()
	must(t, err)
	return file.String()
}

// withSheet changes the XML of the first sheet.
func withSheet(t testing.TB, file string, change func(xml string) string) string {
	const part = "xl/worksheets/sheet1.xml"

	book, err := excelize.OpenReader(strings.NewReader(file))
	must(t, err)

	book.Pkg.Store(part, []byte(change(string(partOf(book, part)))))
	return saved(t, book)
}

func TestWorkbook(t *testing.T) {
	visits := func(change func(*excelize.File) error) string {
		book := newWorkbook(t,
			[]any{"Visits"}, nil, []any{"Date", "Time", "data.amount"},
			[]any{formatted{72690, 14}, formatted{0.375, 20}, 1.234, "a remark"},
			[]any{"2099-01-06", "10:00", "1.200"},
		)
		if change != nil {
			must(t, change(book))
		}
		return saved(t, book)
	}

	from1904 := func(b *excelize.File) error {
		return b.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: new(true)})
	}
	hideRow := func(b *excelize.File) error { return b.SetRowVisible("Sheet1", 4, false) }
	addSheet := func(b *excelize.File) error {
		_, err := b.NewSheet("Empty")
		return err
	}

	for name, c := range map[string]struct{ sheet, file, want string }{
		"a date and a time":             {"", visits(nil), `"run_date_time":"2099-01-05T09:00`},
		"lines are rows":                {"", visits(nil), `"line":4`},
		"a number ignores the comma":    {"", visits(nil), `"amount":"1.234"`},
		"a text follows the comma":      {"", visits(nil), `"amount":"1200"`},
		"dates that count from 1904":    {"", visits(from1904), `"run_date_time":"2103-01-07T09:00`},
		"a hidden row is named":         {"", visits(hideRow), "hides 1 of these rows"},
		"another sheet":                 {"empty", visits(addSheet), "it is empty"},
		"an unknown sheet":              {"May", visits(addSheet), "the workbook has Sheet1, Empty"},
		"a zip file without sheets":     {"", archiveOf(t, 1), "no .xlsx workbook"},
		"a small file that grows large": {"", archiveOf(t, previewLimits.unpackedBytes+1), "file too_large"},
	} {
		got := outcome(Import{Function: "bill", HeaderLine: 3, DecimalMark: comma, Sheet: c.sheet}, c.file)
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestAMergedCellCountsForEachOfItsRows(t *testing.T) {
	book := newWorkbook(t, []any{"Time", "Date"}, []any{"09:00", "2099-01-05"}, []any{"10:00"}, nil, []any{"11:00"})
	must(t, book.MergeCell("Sheet1", "B2", "B4"))

	preview, err := tryPreview(Import{}, saved(t, book))
	must(t, err)

	if got := string(encode(preview.Accepted)); !strings.Contains(got, "2099-01-05T10:00") || len(preview.Refused) != 1 || preview.Refused[0].Line != 5 {
		t.Errorf("got %s and the refusals %v, want only line 5 refused", got, preview.Refused)
	}
}

func TestARowThatOnlyRepeatsMergedCellsIsNoItem(t *testing.T) {
	book := newWorkbook(t, []any{"after", "Position"}, []any{"1d", "paint"}, []any{nil, "brush"})
	must(t, book.MergeCell("Sheet1", "A2", "A3"))

	if got := outcome(Import{}, saved(t, book)); strings.Count(got, `"line"`) != 1 {
		t.Errorf("got %s, want one item", got)
	}
}

func TestAColumnOfMidnightsHasOnlyDates(t *testing.T) {
	for second, want := range map[float64]string{72691: "2099-01-05T09:00", 72691.5: "2099-01-05T00:00"} {
		book := newWorkbook(t, []any{"due"}, []any{formatted{72690, 22}}, []any{formatted{second, 22}})
		if got := outcome(Import{TimeOfDay: "09:00"}, saved(t, book)); !strings.Contains(got, want) {
			t.Errorf("beside %v: got %s, want %s", second, got, want)
		}
	}
}

func TestAFormulaMustHaveBeenCalculated(t *testing.T) {
	book := newWorkbook(t, []any{"after", "n"}, []any{"1d", 0})
	must(t, book.SetCellFormula("Sheet1", "B2", "2+3"))
	must(t, book.SetCalcProps(&excelize.CalcPropsOptions{FullCalcOnLoad: new(true)}))

	if got := outcome(Import{}, saved(t, book)); !strings.Contains(got, "2 a formula was never calculated") {
		t.Errorf("got %s", got)
	}
}

func TestAValueFarFromTheOthersRefusesTheSheet(t *testing.T) {
	for name, want := range map[string]string{"XFD2": "value in column XFD", "AMJ1": "value in column AMJ", "DA2": `"line":2`} {
		book := newWorkbook(t, []any{"after"}, []any{"1d"})
		must(t, book.SetCellValue("Sheet1", name, "x"))

		if got := outcome(Import{}, saved(t, book)); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestASheetThatEndsInARowIsDamaged(t *testing.T) {
	file := withSheet(t, saved(t, newWorkbook(t, []any{"after"}, []any{"1d"}, []any{"2d"})), func(xml string) string {
		return xml[:strings.LastIndex(xml, "</row>")]
	})

	if got := outcome(Import{}, file); !strings.Contains(got, "it is damaged") {
		t.Errorf("got %s", got)
	}
}

// archiveOf returns a zip file with one part of a size.
func archiveOf(t *testing.T, size int64) string {
	var file bytes.Buffer
	archive := zip.NewWriter(&file)

	part, err := archive.Create("content.xml")
	must(t, err)

	_, err = part.Write(make([]byte, size))
	must(t, err)
	must(t, archive.Close())
	return file.String()
}

func BenchmarkPreviewOfAWorkbookOf20000Rows(b *testing.B) {
	rows := [][]any{{"due", "email", "refund", "x"}}
	for range 20_000 {
		rows = append(rows, []any{time.Date(2099, 1, 5, 9, 0, 0, 0, time.UTC), "ann@example.com", false, 12.5})
	}

	file := saved(b, newWorkbook(b, rows...))
	for b.Loop() {
		_, err := tryPreview(Import{}, file)
		must(b, err)
	}
}
