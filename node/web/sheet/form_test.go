package sheet

import (
	"context"
	"strings"
	"testing"
)

const billSchema = `{"type":"object","required":[],"properties":{
	"amount":{"type":"string","format":"decimal"},"n":{"type":"integer"},"text":{"type":"string"},
	"grace":{"type":"string","format":"duration"},"aware":{"type":"string","format":"offset-date-time"},
	"day":{"anyOf":[{"type":"string","format":"date"},{"type":"null"}]},"at":{"type":"string","format":"date-time"}}}`

// column returns what becomes of the cells of one column, each as its value or its refusal, and then the notes.
func column(t *testing.T, in Import, field string, cells ...string) string {
	t.Helper()

	file := "name;after;" + field + "\n"
	if field == dueField {
		file = "name;description;" + field + "\n"
	}

	for _, cell := range cells {
		file += "a;1d;" + cell + "\n"
	}

	in.File = []byte(file)
	f, err := in.read(context.Background(), today, fileLimits, lookUpRefund)
	if err != nil {
		t.Fatal(err)
	}

	var got []string
	for _, row := range f.Rows {
		fields := objectOf(row.Item)

		switch key, isData := strings.CutPrefix(field, dataColumn); {
		case row.Refusal != nil:
			got = append(got, "refused:"+row.Refusal.Field)
		case isData:
			got = append(got, string(objectOf(fields.get("data")).get(key)))
		default:
			got = append(got, string(fields.get(field)))
		}
	}
	return strings.Join(append(got, f.Notes...), " ")
}

func TestAColumnHasOneForm(t *testing.T) {
	bill := Import{Function: "bill"}

	for name, c := range map[string]struct {
		in                 Import
		field, cells, want string
	}{
		"1.200 alone is a question": {bill, "data.amount", "1.200 950", `refused:decimal_mark "950"`},
		"a later comma answers it": {
			bill, "data.amount", "1.200 12,50",
			`"1200" "12.50" the cells of "amount" are read with a decimal comma, as "12,50" in line 3 shows`,
		},
		"a point answers it": {
			bill, "data.amount", "12.50 1,200 1.200",
			`"12.50" "1200" "1.200" the cells of "amount" are read with a decimal point, as "12.50" in line 2 shows`,
		},
		"both marks answer nothing":   {bill, "data.amount", "12.5 12,5 1.200", `"12.5" "12.5" refused:decimal_mark`},
		"the user answers it":         {Import{Function: "bill", DecimalMark: comma}, "data.n", "1.200", "1200"},
		"a cell against that answer":  {Import{Function: "bill", DecimalMark: comma}, "data.amount", "1.200 12.50", `"1200" refused:decimal_mark`},
		"a float of stored code":      {Import{Function: "refund", DecimalMark: comma}, "data.x", "1.200", "1200.0"},
		"one currency is dropped":     {bill, "data.amount", "$5 -$1,200.50 7\u00a0$", `"5" "-1200.50" "7"`},
		"two currencies are refused":  {bill, "data.amount", "$5 €5", "refused: refused:"},
		"a unit is no currency":       {bill, "data.amount", "1,5\u00a0MIO 1,5\u00a0CHF", `refused: "1.5"`},
		"what only Python reads":      {bill, "data.amount", "5. 1_000", `"5." "1_000"`},
		"an offset that a type needs": {bill, "data.aware", "2099-01-05T09:00 2099-01-05T09:00Z", `refused: "2099-01-05T09:00:00+00:00"`},
		"groups of India":             {bill, "data.amount", "1,23,456.70", `"123456.70"`},
		"stored code keeps its text":  {Import{Function: "stored"}, "data.amount", "1.200 12,50", `"1.200" "12,50"`},
		"also that of a date":         {Import{Function: "stored"}, "data.day", "25.12.2099", `"25.12.2099"`},

		"1/5/2099 alone is a question": {bill, "data.day", "1/5/2099 2099-01-05", `refused:date_order "2099-01-05"`},
		"a later day answers it": {
			bill, "data.day", "1/5/1960 25/12/2099",
			`"1960-05-01" "2099-12-25" the cells of "day" are read day first, as "25/12/2099" in line 3 shows`,
		},
		"both orders answer nothing":     {bill, "data.day", "25/12/2099 12/25/2099", "refused:date_order refused:date_order"},
		"a short year may come first":    {bill, "data.day", "25/12/30", "refused:date_order"},
		"a short year of either century": {Import{Function: "bill", DateOrder: dayFirst}, "data.day", "1.5.30 1.5.85", `"2030-05-01" refused:`},
		"due dates": {
			Import{Function: "bill", TimeOfDay: "09:00"}, dueField, "1/5/99 12/25/99",
			`"2099-01-05 09:00" "2099-12-25 09:00" the due dates are read month first, as "12/25/99" in line 3 shows`,
		},
	} {
		if got := column(t, c.in, c.field, strings.Split(c.cells, " ")...); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestACellThatDoesNotFitRefusesItsRowWithoutFlagsForColumns(t *testing.T) {
	got := column(t, Import{Exact: true, Function: "refund"}, "data.refund", "n/a", "-", "no")
	if want := "refused: refused: false"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
