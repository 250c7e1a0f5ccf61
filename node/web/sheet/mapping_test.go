package sheet

import (
	"strings"
	"testing"
)

func TestColumnsAndValues(t *testing.T) {
	const sheet = "ID,Date,Time,E-Mail,Name\n7,2099-01-05,16:15,ann@example.com,Ann\n,2099-01-06,10:00,bob@example.com,Bob"

	values := func(field, value string) Import { return Import{Values: map[string]string{field: value}} }
	byName := func(name, field string) Import { return Import{ColumnsByName: map[string]string{name: field}} }

	for name, c := range map[string]struct {
		in   Import
		want string
	}{
		"Date and Time are proposed":      {Import{}, "2099-01-05T16:15"},
		"a chosen date keeps its meaning": {Import{Columns: map[int]string{1: dueField}, TimeOfDay: "09:00"}, "2099-01-05T09:00"},
		"a column by its name":            {byName("id", "data.zip"), `"zip":"7"`},
		"a column by its number":          {byName("1", "data.zip"), `"zip":"7"`},
		"a column left out":               {byName("Name", ""), `"name":"Reminder"`},
		"an unknown column":               {byName("Mail", "data.email"), `the header line has "ID", "Date"`},
		"an unknown field":                {byName("ID", "zip"), "or data.zip for an argument"},
		"one value takes its type":        {values("data.refund", "yes"), `"refund":true`},
		"a value replaces a proposal":     {values("name", "Visit of {{ Name }}"), `"name":"Visit of Ann"`},
		"a column may be used twice":      {values("data.zip", "{{Date}} {{Time}}"), `"zip":"2099-01-05 16:15"`},
		"a key":                           {values("key", "visit/{{ ID }}"), `"key":"visit/7"`},
		"a key needs its cells":           {values("key", "visit/{{ ID }}"), "3 a cell of the key is empty"},
		"a key needs a column":            {values("key", "visit"), "values invalid"},
		"a pattern with a wrong column":   {values("key", "{{ No }}"), `there is no column "No"`},
		"a pattern without its end":       {values("name", "{{ ID }"), "values invalid"},
	} {
		if got := outcome(c.in, sheet); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestProposalsOfTheDueTime(t *testing.T) {
	for name, c := range map[string]struct{ function, file, want string }{
		"the date of an invoice":  {"refund", "Date,Due Date\n2099-01-05,2099-02-05", "2099-02-05T09:00"},
		"a lone date":             {"refund", "Date\n2099-01-05", "[][{2 "},
		"parameters of that name": {"visit", "Date,Time\n2099-01-05,16:15", `"data":{"date":"2099-01-05"},"function":"visit","name":"Reminder","run_date_time":"2099-01-05T16:15`},
		"an optional one":         {"visit", "Date,Time\n2099-01-05,16:15", "give data.time the value {{ Time }}"},
		"a due date and a time":   {"refund", "Due Date,Time\n2099-01-05,16:15", "2099-01-05T16:15"},
		"a night shift":           {"refund", "Date,Time\n2099-01-05,22:00-06:00", "may end with a range"},
		"one among other ranges":  {"refund", "Due\n2099-01-05 22:00-06:00\n2099-01-05 06:00-14:00", "2099-01-05T22:00"},
		"a task of 0.6.0":         {"old", "after,amount\n1d,1.200", "run belfry apply first"},
		"two rows with one key":   {"refund", "after,key\n1d,a\n1d,a", "lines 2 and 3 have the key"},
		"a number of attempts":    {"refund", "after,retry\n1d,3", `"retry":{"max_attempts":3}`},
		"the only cell is empty":  {"optional", "after,note\n1d,", `"data":{"note":null}`},
	} {
		if got := outcome(Import{Function: c.function, TimeOfDay: "09:00"}, c.file); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestAgainCanBeAddedToALaterImport(t *testing.T) {
	rowWith := func(values map[string]string) Row {
		preview, err := tryPreview(Import{Values: values}, "after,key\n1d,a")
		must(t, err)
		return Row{Item: preview.Accepted[0].Item}
	}

	first, second := rowWith(nil), rowWith(map[string]string{"again": "replace"})
	if first.Field("id") != second.Field("id") || second.Field("again") != "replace" {
		t.Errorf("got %s and then %s, want the same id", first.Item, second.Item)
	}
}

func TestACellStaysTextInAValue(t *testing.T) {
	got := outcome(Import{Values: map[string]string{"data.email": "to {{ A }}"}}, "after,A,B\n1d,{{ B }},b")
	if !strings.Contains(got, `"email":"to {{ B }}"`) {
		t.Errorf("got %s", got)
	}
}
