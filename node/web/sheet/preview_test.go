package sheet

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

const refundCode = `def execute(user, email: str, refund: bool = False, n: int | None = None, x: float = 0, tags: list[str] = [], o: dict = {}, zip=None, dry=False): pass`

var today = time.Date(2026, 11, 24, 0, 0, 0, 0, time.UTC)

func lookUpRefund(t target) (definition, error) {
	switch t.name {
	case "refund":
		return definitionOf(&eventlog.FunctionSpec{Code: refundCode}), nil
	case "stored":
		return definitionOf(&eventlog.FunctionSpec{Code: "def execute(user, amount: Decimal, day: date): pass"}), nil
	case "old":
		return definitionOf(&eventlog.FunctionSpec{Task: eventlog.Task{Name: "old", Signature: "amount: Decimal"}}), nil
	case "visit":
		return definitionOf(&eventlog.FunctionSpec{Code: "def execute(user, date, time=None): pass"}), nil
	case "optional":
		const data = `{"required":["note"],"properties":{"note":{"anyOf":[{"type":"string"},{"type":"null"}]}}}`
		return definitionOf(&eventlog.FunctionSpec{Task: eventlog.Task{Name: "optional", Signature: "note", Schema: data}}), nil
	case "bill":
		return definitionOf(&eventlog.FunctionSpec{Task: eventlog.Task{Name: "bill", Schema: billSchema}}), nil
	}
	return definition{}, nil
}

// preview has the rows of a file that pass all checks, and the others.
type preview struct {
	*File
	Accepted []accepted
	Refused  []refused
}

type accepted struct {
	Line int            `json:"line"`
	Item jsontext.Value `json:"item"`
}

type refused struct {
	Line          int
	Reason, Field string
}

func tryPreview(in Import, file string) (preview, error) {
	in.File = []byte(file)
	in.Name = "Reminder"
	in.Function = cmp.Or(in.Function, "refund")
	in.User = "admin"
	return in.preview(context.Background(), today, lookUpRefund)
}

func (in Import) preview(ctx context.Context, now time.Time, lookUp lookUp) (preview, error) {
	f, err := in.readOnNode(ctx, now, lookUp)
	if err != nil {
		return preview{}, err
	}

	p := preview{File: f}
	for _, row := range f.Rows {
		if row.Refusal == nil {
			p.Accepted = append(p.Accepted, accepted{row.Line, row.Item})
		} else {
			p.Refused = append(p.Refused, refused{row.Line, row.Refusal.Message, row.Refusal.Field})
		}
	}
	return p, nil
}

// outcome returns the error of a preview, or its items, refusals and notes.
func outcome(in Import, file string) string {
	preview, err := tryPreview(in, file)
	if err != nil {
		return api.FieldOf(err) + " " + err.Error()
	}
	return fmt.Sprint(string(encode(preview.Accepted)), preview.Refused, preview.Notes)
}

func TestCellsTakeTheAnnotatedType(t *testing.T) {
	for _, c := range []struct{ key, cell, want string }{
		{"refund", "false", `{"refund":false}`},
		{"refund", "FALSCH", `{"refund":false}`},
		{"refund", "Yes", `{"refund":true}`},
		{"refund", "maybe", "is not a bool"},
		{"n", "-007", `{"n":-7}`},
		{"n", "12345678901234567890.0", `{"n":12345678901234567890}`},
		{"n", "1.234.567", `{"n":1234567}`},
		{"n", "1.000", "thousands separator"},
		{"n", "1.5", "is not an int"},
		{"n", "1E+15", "is not an int"},
		{"n", "-", "is not a number"},
		{"x", "12", `{"x":12.0}`},
		{"x", "0,125", `{"x":0.125}`},
		{"x", "1,234.50", `{"x":1234.50}`},
		{"x", "1.234,50", `{"x":1234.50}`},
		{"x", "1\u00a0234,5", `{"x":1234.5}`},
		{"x", "1,234", "thousands separator"},
		{"x", "1.234", "thousands separator"},
		{"x", "NaN", "is not a number"},
		{"x", "1e999", "too large"},
		{"tags", "[1, 2]", `{"tags":[1,2]}`},
		{"tags", "{}", "is not a list"},
		{"o", "{}", `{"o":{}}`},
		{"email", "false", `{"email":"false"}`},
		{"zip", "01234", `{"zip":"01234"}`},
		{"other", "1", `{"other":"1"}`},
		{"dry", "yes", `{"dry":"yes"}`},
		{"dry", "false", "would count as true"},
		{"dry", "n/a", "declare the parameter as dry: bool"},
	} {
		if got := outcome(Import{}, "after;data."+c.key+"\n1d;"+c.cell); !strings.Contains(got, c.want) {
			t.Errorf("%s for %s: got %s, want %s", c.cell, c.key, got, c.want)
		}
	}
}

func TestDatesAreNeverGuessed(t *testing.T) {
	for _, c := range []struct {
		in         Import
		cell, want string
	}{
		{Import{}, "1/5/2099 9:00", "choose the order"},
		{Import{}, "2099-05-01", "no time of day"},
		{Import{}, "25.04.2099 14:00-15:00", "2099-04-25T14:00"},
		{Import{}, "2099-05-01 09:00 - 10:00", "2099-05-01T09:00"},
		{Import{}, "2099-05-01 09:00-10", "a range of times"},
		{Import{}, "2099-05-01 09:00-05:00", "2099-05-01T14:00"},
		{Import{}, "2099-05-01 12:30 AM", "2099-05-01T00:30"},
		{Import{Zone: "Asia/Tokyo"}, "25.05.2020 9:00", `"25.05.2020 9:00" is more than a day ago`},
		{Import{DateOrder: "dmy", Zone: "Europe/Berlin"}, "01.05.2099 09:00", `2099-05-01T07:00:00.000Z","time_zone":"Europe/Berlin"`},
		{Import{DateOrder: "mdy"}, "1/5/99 9:00:00\u202fPM", "2099-01-05T21:00"},
		{Import{DateOrder: "mdy"}, "13/5/2099 9:00", "is not a time"},
		{Import{DateOrder: "dmy", TimeOfDay: "08:30"}, "1/5/2099", "2099-05-01T08:30"},
		{Import{TimeOfDay: "08:30"}, "2099-05-01 10:00", "2099-05-01T10:00"},
		{Import{DateOrder: "ymd"}, "1/5/2099", "date_order invalid"},
		{Import{TimeOfDay: "noon"}, "1/5/2099", "time_of_day invalid"},
	} {
		if got := outcome(c.in, "Due\n"+c.cell); !strings.Contains(got, c.want) {
			t.Errorf("%s with %+v: got %s, want %s", c.cell, c.in, got, c.want)
		}
	}
}

func TestPreview(t *testing.T) {
	for name, c := range map[string]struct {
		in         Import
		file, want string
	}{
		"a customer's status is left out":   {Import{}, "#,Status,E-Mail,When\n1,won,a,2099-01-01 09:00", `"data":{"email":"a"}`},
		"a choice beats a proposal":         {Import{Columns: map[int]string{2: "data.email"}}, "after,email,work\n1d,a,b", `{"email":"b"}`},
		"a title keeps the line numbers":    {Import{HeaderLine: 3}, "Leads, May\n\nafter;email\n1d;a", `"line":4`},
		"a point between commas is decimal": {Import{}, "after,x\n1d,1.234", `{"x":1.234}`},
		"unless its column has a comma":     {Import{}, "after,x\n1d,1.234\n1d,\"12,5\"", "choose the decimal mark"},
		"JSON keeps its types":              {Import{}, "after\tdata\tn\n1d\t{\"n\":\"5\"}\t", `{"n":"5"}`},
		"overdue rows can be accepted":      {Import{Overdue: true}, "due\n2020-01-01 09:00", `"line":2`},
		"a delay gets the zone":             {Import{Zone: "Asia/Tokyo"}, "after\n1d", `"time_zone":"Asia/Tokyo"}`},
		"a delay keeps its own zone":        {Import{Zone: "Asia/Tokyo"}, "after,time_zone\n1d,Europe/Rome", `"time_zone":"Europe/Rome"}`},
		"a missing argument":                {Import{}, "after,email\n1d,a\n1d,", `line 3: the function refund needs "email"`},
		"an unknown function":               {Import{}, "after,function\n1d,nosuch", `2 there is no function "nosuch"`},
		"shifted cells":                     {Import{}, "after,email\n1d,Doe, Ann", "2 the row has more cells"},
		"an old workbook":                   {Import{}, "\xd0\xcf\x11\xe0", "old .xls"},
		"a sheet without a header":          {Import{NoHeader: true, Columns: map[int]string{0: "data.email", 1: dueField}}, "a,2099-01-01 09:00", `"line":1`},
		"a header that is a row":            {Import{Columns: map[int]string{1: dueField}}, "a,2099-01-01 09:00\nb,2099-01-01 09:00", "header_line invalid"},
		"two columns for one field":         {Import{Columns: map[int]string{0: "name", 1: "name"}}, "a,b", "columns invalid"},
		"an unknown encoding":               {Import{}, "name\nRen\xe9", "encoding invalid"},
		"a damaged workbook":                {Import{}, "PK\x03\x04", "save it as .xlsx or CSV"},
		"a header beyond the end":           {Import{HeaderLine: math.MaxInt}, "a\nb", "it is empty"},
		"too many columns":                  {Import{}, strings.Repeat("a,", previewLimits.columns), "file too_large"},
		"too many rows":                     {Import{}, "a\n" + strings.Repeat("a,b\n", previewLimits.rows+1), "file too_large"},
	} {
		if got := outcome(c.in, c.file); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %.500s, want %s", name, got, c.want)
		}
	}
}

// Earlier releases stored cells as strings, and dropped the zone. Their rows must not look new.
func TestTypesZonesAndMappingKeepTheID(t *testing.T) {
	earlier := objectOf([]byte(`{"name":"Reminder","function":"refund","run_date_time":"2099-01-05T08:00:00Z","data":{"refund":"false"}}`))
	newIDs("admin", "", 1).add(&Row{}, &earlier)

	got := outcome(Import{Zone: "Europe/Berlin", DateOrder: "dmy"}, "Due;Refund\n5.1.2099 9:00;false")
	if id := earlier.text("id"); !strings.Contains(got, id) {
		t.Errorf("got %s, want the id %s", got, id)
	}
}

// Rows are checked in parts, and the last cell decides how the first is read.
func TestAllRowsOfALongSheetCount(t *testing.T) {
	const rows = 2*checkedTogether + 1

	file := "Due;Key;Email;x\n" + strings.Repeat("5.1.2099 9:00;k;a;1.200\n5.1.2001 9:00;k;a;1\n", rows/2) + "25.1.2099 9:00;k;a;12,5\n"
	p, err := tryPreview(Import{Columns: map[int]string{1: "key"}}, file)
	must(t, err)

	if len(p.Accepted) != rows/2+1 || len(p.Refused) != rows/2 {
		t.Fatalf("got %d accepted rows and %d refused ones, want each second one refused", len(p.Accepted), len(p.Refused))
	}

	got := fmt.Sprint(string(p.Accepted[0].Item), p.Notes)
	for _, want := range []string{`"x":1200.0`, "2099-01-05T09:00", fmt.Sprintf("lines 2 and 4 have the key \"k\": %d of the rows", rows/2)} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %s in it", got, want)
		}
	}
}

func BenchmarkPreviewOf20000Rows(b *testing.B) {
	file := "due;email;refund;x\n" + strings.Repeat("2099-01-05 09:00;ann@example.com;FALSE;12,50\n", 20_000)
	for b.Loop() {
		if _, err := tryPreview(Import{}, file); err != nil {
			b.Fatal(err)
		}
	}
}
