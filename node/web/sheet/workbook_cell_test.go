package sheet

import (
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

const day = 72690 // 5 January 2099

// rawCell is the XML of a cell from its type on, for the cells that Excelize does not write.
type rawCell string

func formulaText(text string) rawCell { return rawCell(`t="str"><f>TRIM(Z1)</f><v>` + text + `</v>`) }

// fileOf saves rows that may have raw cells.
func fileOf(t *testing.T, from1904 bool, rows ...[]any) string {
	var raws []rawCell
	standIn := func(value any) any {
		if raw, isRaw := value.(rawCell); isRaw {
			raws = append(raws, raw)
			return 987654321
		}
		return value
	}

	for _, row := range rows {
		for n, value := range row {
			row[n] = standIn(value)
			if f, isFormatted := value.(formatted); isFormatted {
				row[n] = formatted{standIn(f.value), f.format}
			}
		}
	}

	book := newWorkbook(t, rows...)
	must(t, book.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: &from1904}))

	return withSheet(t, saved(t, book), func(xml string) string {
		for _, raw := range raws {
			xml = strings.Replace(xml, "><v>987654321</v>", " "+string(raw), 1)
		}
		return xml
	})
}

func TestACellIsReadByItsType(t *testing.T) {
	for _, c := range []struct {
		key  string
		cell any
		want string
	}{
		{"day", formatted{day, 14}, `"2099-01-05"`},
		{"day", formatted{day, `[$-407]dddd\,\ d\.\ mmmm\ yyyy;@`}, `"2099-01-05"`},
		{"day", formatted{day + 0.5, "dd/mm/yy"}, `"2099-01-05"`},
		{"day", formatted{20000, 15}, `"1954-10-03"`},
		{"at", formatted{day + 0.37499999999, 22}, `"2099-01-05T09:00:00"`},
		{"at", formatted{day + 0.87501157, `m/d/yyyy h:mm:ss AM/PM`}, `"2099-01-05T21:00:01"`},
		{"at", rawCell(`t="d"><v>2099-01-05T09:00:00Z</v>`), `"2099-01-05T09:00:00"`},
		{"grace", formatted{0.0625, 20}, `"01h30m00s"`},
		{"grace", formatted{1.5, "[h]:mm"}, `"36h00m00s"`},
		{"amount", 1.234, `"1.234"`},
		{"amount", 0.1 + 0.7000000000000001, `"0.8"`},
		{"amount", formatted{-1200.5, `#,##0.00\ "Std.";[Red]\-#,##0.00`}, `"-1200.5"`},
		{"amount", formatted{0.19, 9}, `"0.19"`},
		{"amount", "1.234", "choose the decimal mark"},
		{"amount", formulaText("1.234"), "choose the decimal mark"},
		{"n", formatted{7, `"INV-"0000`}, `{"n":7}`},
		{"n", 1234567890123456789.0, "is not an int"},
		{"n", formulaText("00340434161094042557"), `{"n":340434161094042557}`},

		{"n", rawCell(`><f>2+3</f><v>5</v>`), `{"n":5}`},
		{"n", rawCell(`t="str"><f>2+3</f>`), "2 a formula was never calculated"},
		{"n", rawCell(`><f>2+3</f><v/>`), "2 a formula was never calculated"},
		{"n", rawCell(`><f t="shared" si="0"/>`), "2 a formula was never calculated"},
		{"n", formulaText(""), `"after":"1d","function"`},
		{"text", rawCell(`t="e"><f>1/0</f><v>#DIV/0!</v>`), "2 a cell has the error #DIV/0!"},
		{"text", rawCell(`t="e"><v>#GETTING_DATA</v>`), "2 a cell has the error #GETTING_DATA"},
		{"text", rawCell(`t="s"><v>99</v>`), "it is damaged"},
	} {
		file := fileOf(t, false, []any{"after", "data." + c.key}, []any{"1d", c.cell})
		if got := outcome(Import{Function: "bill"}, file); !strings.Contains(got, c.want) {
			t.Errorf("%v for %s: got %s, want %s", c.cell, c.key, got, c.want)
		}
	}
}

func TestAStrGetsWhatTheCellShows(t *testing.T) {
	for _, c := range []struct {
		cell           any
		shown, untyped string
	}{
		{formulaText("00340434161094042557"), "00340434161094042557", "00340434161094042557"},
		{formulaText("123e45"), "123e45", "123e45"},
		{formatted{612345678, `0#" "##" "##" "##" "##`}, "06 12 34 56 78", "06 12 34 56 78"},
		{formatted{1234567890, `000"."000"."000\-00`}, "012.345.678-90", "012.345.678-90"},
		{formatted{1234, `[<=99999]00000;00000\-0000`}, "01234", "01234"},
		{formatted{12345678, `[<=99999]00000;00000\-0000`}, "01234-5678", "01234-5678"},
		{formatted{7, `"INV-"0000`}, "INV-0007", "INV-0007"},
		{formatted{1200.5, `#,##0.00\ "€"`}, "1,200.50 €", "1200.5"},
		{formatted{-5, `0.00;(0.00);"free"`}, "(5.00)", "-5"},
		{formatted{0, `0.00;(0.00);"free"`}, "free", "0"},
		{formatted{-2.5, `General" kg"`}, "-2.5 kg", "-2.5"},
		{formatted{42, `"SKU_"000\*`}, "SKU_042*", "SKU_042*"},
		{formatted{40.175, 2}, "40.18", "40.175"},
		{formatted{-1.005, `0.00;\(0.00\)`}, "(1.01)", "-1.005"},
		{formatted{1200.5, "0.0#"}, "1200.5", "1200.5"},
		{formatted{-0.001, 2}, "0.00", "-0.001"},
		{formatted{0, `_(* 0.00_);_(* \(0.00\);_(* "-"??_);_(@_)`}, "-", "0"},
		{formatted{12.5, `G/標準"円"`}, "12.5円", "12.5"},
		{formatted{0.19, 9}, "19%", "0.19"},
		{formatted{day, "dd/mm/yyyy"}, "05/01/2099", "2099-01-05"},
		{formatted{day, 14}, "2099-01-05", "2099-01-05"},
		{formatted{0.875, 18}, "9:00 PM", "21:00"},
		{formatted{"7a", `"Room "@`}, "Room 7a", "7a"},
		{491711234567, "491711234567", "491711234567"},
		{true, "TRUE", "TRUE"},
		{"#N/A", "#N/A", "#N/A"},
		{rawCell(`t="inlineStr"><is><r><t>a_x0009_</t></r><r><t>b</t></r><rPh><t>c</t></rPh></is>`), "a\tb", "a\tb"},
	} {
		file := fileOf(t, false, []any{"after", "email", "zip"}, []any{"1d", c.cell, c.cell})

		want := string(encode(map[string]string{"email": c.shown, "zip": c.untyped}))
		if got := outcome(Import{}, file); !strings.Contains(got, want) {
			t.Errorf("%v: got %s, want %s", c.cell, got, want)
		}
	}
}

func TestValuesAndNamesHaveWhatTheCellsShow(t *testing.T) {
	file := fileOf(t, false, []any{"after", "No", "Sum"}, []any{"1d", formatted{7, `"INV-"0000`}, formatted{1200.5, 4}})
	values := map[string]string{"name": "{{ No }}", "key": "bill/{{ No }}", "data.email": "{{ No }}: {{ Sum }}"}
	got := outcome(Import{Values: values, DecimalMark: comma}, file)

	for _, want := range []string{`"name":"INV-0007"`, `"key":"bill/7"`, `"email":"INV-0007: 1.200,50"`} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestTheDateFormatsOfAsiaAreDates(t *testing.T) {
	for id, want := range map[string]string{"55": "2099-01-05T08:00", "71": "2099-01-05T08:00", "77": "2099-01-05T12:00", "81": "2099-01-05T08:00"} {
		book, err := excelize.OpenReader(strings.NewReader(fileOf(t, false, []any{"due"}, []any{formatted{day + 0.5, 14}})))
		must(t, err)

		book.Styles = nil // so that the part is saved as it is
		book.Pkg.Store("xl/styles.xml", []byte(strings.Replace(string(partOf(book, "xl/styles.xml")), `numFmtId="14"`, `numFmtId="`+id+`"`, 1)))

		if got := outcome(Import{TimeOfDay: "08:00"}, saved(t, book)); !strings.Contains(got, want) {
			t.Errorf("format %s: got %s, want %s", id, got, want)
		}
	}
}

func TestADateThatTheSpreadsheetMayHaveSwapped(t *testing.T) {
	const april3, asStored, asTyped = day + 88, "2099-04-03T09:00", "2099-03-04T09:00"

	for name, c := range map[string]struct {
		format            any
		text, order, want string
	}{
		"is a question":                    {"mm/dd/yyyy", "25/03/2099", "", `3 "04/03/2099" is stored as 3 April, but "25/03/2099" in line 2 is text that may have the other order: choose the order of day and month date_order`},
		"follows the answer":               {"mm/dd/yyyy", "25/03/2099", dayFirst, asTyped},
		"is named then":                    {"mm/dd/yyyy", "25/03/2099", dayFirst, `"04/03/2099" is read as 4 March, not as 3 April`},
		"follows the other answer":         {"mm/dd/yyyy", "25/03/2099", monthFirst, asStored},
		"stays beside texts that agree":    {`d\.m\.yy`, "25/03/2099", "", asStored},
		"stays without texts of an order":  {"mm/dd/yyyy", "2099-03-25", dayFirst, asStored},
		"stays if it names its month":      {"mmm d, yyyy", "25/03/2099", dayFirst, asStored},
		"is refused in the default format": {14, "25/03/2099", dayFirst, "may have day and month swapped"},
		"unless no swap explains the text": {14, "05/03/2099", dayFirst, asStored},
	} {
		file := fileOf(t, false, []any{"due"}, []any{c.text}, []any{formatted{april3, c.format}})
		if got := outcome(Import{DateOrder: c.order, TimeOfDay: "09:00"}, file); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}

	file := fileOf(t, false, []any{"Day"}, []any{"25/03/2099"}, []any{formatted{april3, "mm/dd/yyyy"}})
	if got := outcome(Import{Values: map[string]string{dueField: "{{ Day }} 09:00"}}, file); !strings.Contains(got, "is stored as 3 April") {
		t.Errorf("in a value: got %s, want a question", got)
	}
}

// The ids are those that the release 0.7.0 gives this workbook with the same choices.
func TestRowsThatAreNowReadDifferentlyKeepTheirIDs(t *testing.T) {
	const dayOf1904 = day - 1462

	date := func() any { return formatted{dayOf1904 + 20, "mm/dd/yyyy"} }
	file := fileOf(t, true,
		[]any{"Date", "Time", "Name", "email", "zip", "ID"},
		[]any{date(), "09:00", "a", formulaText("00340434161094042551"), nil, 1},
		[]any{date(), "09:00", "a", formulaText("00340434161094042552"), nil, 1},
		[]any{date(), "09:00", formatted{7, `"INV-"0000`}, formatted{1200.5, 4}, formatted{612345678, `0#" "##" "##" "##" "##`}, formatted{7, `"INV-"0000`}},
		[]any{date(), formatted{0.875, 18}, "b", date(), formatted{1234, "00000"}, formulaText("2099010500001237")},
		[]any{formatted{rawCell(`t="d"><v>2099-01-25T00:00:00Z</v>`), 15}, "09:00", "c", "c", nil, 2},
		[]any{formatted{dayOf1904 + 88, "mm/dd/yyyy"}, "09:00", "d", "d", nil, 3},
		[]any{"25/03/2099", "09:00", "e", "e", nil, 4},
	)

	in := Import{DateOrder: dayFirst, Zone: "Europe/Berlin", Offset: "1 day before", Values: map[string]string{"key": "k/{{ ID }}"}}
	preview, err := tryPreview(in, file)
	must(t, err)

	for n, want := range [][]string{
		{"sci_KDV1IN4L481VHOD7U0O7A8F7UG", `"email":"00340434161094042551"`},
		{"sci_32N2JDN6EVUM26ASED0EPT57U6", `"email":"00340434161094042552"`},
		{"sci_4OE851J7V2EL13KO934OPAKG2Q", `"name":"INV-0007"`, `{"email":"1,200.50","zip":"06 12 34 56 78"}`},
		{"sci_LFKC4DS6DGTQQQOP62L9RNDML1", `"email":"01/25/2099"`, `"key":"k/2099010500001237"`},
		{"sci_OPI755HHNHSERF95AHQQE7FH6V", "2099-01-24T08:00"},
		{"sci_LMC97NGC44NU2VQ3C4EGPPV1VU", "2099-03-03T08:00"},
		{"sci_JICLOQKVO8QFE7NRRJ7M9SDH48", "2099-03-24T08:00"},
	} {
		for _, part := range want {
			if got := preview.Rows[n].FormerID + string(preview.Rows[n].Item); !strings.Contains(got, part) {
				t.Errorf("got %s, want %s", got, part)
			}
		}
	}
}
