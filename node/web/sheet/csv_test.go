package sheet

import (
	"context"
	"fmt"
	"strings"
	"testing"
)

// readExactly reads a file as the CLI does without flags. No function is known.
func readExactly(in Import, file string) (*File, error) {
	in.Exact = true
	in.File = []byte(file)
	return in.read(context.Background(), today, fileLimits, func(target) (definition, error) { return definition{}, nil })
}

// itemsOf reads a file, and returns a line for each item: the line number in the file and the item as JSON, without its id.
func itemsOf(t *testing.T, file string) (string, error) {
	t.Helper()
	f, err := readExactly(Import{}, file)
	if err != nil {
		return "", err
	}

	var all []string
	for _, r := range f.Rows {
		all = append(all, fmt.Sprint(r.Line, " ", strings.Replace(string(r.Item), `"id":"`+r.Field("id")+`",`, "", 1)))
	}
	return strings.Join(all, "\n"), err
}

// Read reads CSV in all forms that spreadsheets write. The error for an invalid file names the line.
func TestReadItems(t *testing.T) {
	const ann = `2 {"data":{"to":"Ann"},"function":"hello","name":"a"}`
	for name, c := range map[string]struct{ file, want, refused string }{
		"commas":                                {file: "name,function,data.to\na,hello,Ann\n", want: ann},
		"semicolons, as Excel has them":         {file: "\xef\xbb\xbfname;function;data.to\r\na;hello;Ann\r\n", want: ann},
		"tabs, as Excel's Unicode text":         {file: "\xff\xfe" + asUTF16("name\tfunction\tdata.to\r\na\thello\tAnn\r\n"), want: ann},
		"a separator in the first line":         {file: "sep=;\nname;function;data.to,cc\na;hello;Ann\n", want: `3 {"data":{"to,cc":"Ann"},"function":"hello","name":"a"}`},
		"a coding line in a converted file":     {file: "# coding: cp1252\nname;function\nRené;hello\n", want: `3 {"function":"hello","name":"René"}`},
		"column names with capitals and spaces": {file: "Name, Run date time \na, 2027-01-01 09:00 \n", want: `2 {"name":"a","run_date_time":"2027-01-01 09:00"}`},
		"quoted line breaks and empty rows":     {file: "name,data.x\n\"a\nb\",\"say \"\"hi\"\"\"\n,\n\nc,\n", want: `2 {"data":{"x":"say \"hi\""},"name":"a\nb"}` + "\n" + `6 {"name":"c"}`},
		"numbers in data stay strings":          {file: "name,priority,data.zip\na,2.0,01234\n", want: `2 {"data":{"zip":"01234"},"name":"a","priority":2}`},
		"data as JSON and in a column":          {file: "name;data;data.to\na;\"{\"\"n\"\": 12345678901234567890}\";Ann\n", want: `2 {"data":{"n":12345678901234567890,"to":"Ann"},"name":"a"}`},
		"an empty argument":                     {file: "name,data.to,data.cc\na,,Bob\n", want: `2 {"data":{"cc":"Bob"},"name":"a"}`},
		"data as JSON and an empty column":      {file: "name;data;data.to\na;\"{\"\"to\"\":1}\";\n", want: `2 {"data":{"to":1},"name":"a"}`},
		"copied cells with a quote":             {file: "name\tdata.x\n\na\t27\" screen\r\nb\n", want: `3 {"data":{"x":"27\" screen"},"name":"a"}` + "\n" + `4 {"name":"b"}`},
		"a retry":                               {file: "name;retry\na;\"{\"\"max_attempts\"\":3}\"\n", want: `2 {"name":"a","retry":{"max_attempts":3}}`},
		"rows that are too short and too long":  {file: "name,function,data.to\na\nb,hello,Ann,,\n", want: `2 {"name":"a"}` + "\n" + `3 {"data":{"to":"Ann"},"function":"hello","name":"b"}`},

		"a title above the column names":         {file: "Leads of May\nname,function\n", refused: `line 1: there is no field "Leads of May"`},
		"an unknown field":                       {file: "name,due\n", refused: `line 1: there is no field "due"`},
		"a data column in upper case":            {file: "NAME,DATA.TO\n", refused: `line 1: there is no field "DATA.TO": write data.to or data.TO`},
		"two columns with the same name":         {file: "name,Name\n", refused: "line 1: two columns are named name"},
		"a value without a column name":          {file: "name\n\"a\nb\"\nc,d\n", refused: `line 4: column 2 has the value "d" and no name`},
		"the same key in data and in a column":   {file: "name;data;data.to\na;\"{\"\"to\"\":1}\";b\n", refused: `line 2: "to" is in data and in a column`},
		"data that is not an object":             {file: "name;data;data.to\na;to Ann;b\n", refused: "line 2: data must be a JSON object, not to Ann"},
		"text after a quote":                     {file: "name,function\na,b\n\"a\"b,c\n", refused: "line 3: the quotes are wrong"},
		"a quote that does not end":              {file: "name,function\na,b\n\"a,c\nd,e\n", refused: "line 3: the quotes are wrong"},
		"a copied cell that begins with a quote": {file: "name\tdata.x\na\t\"Big\" screen\nb\tc\n", refused: "line 2: the quotes are wrong"},
		"Excel's CSV for Macintosh":              {file: "name;function;data.to\ra;hello;Ann\r", want: ann},
		"Python's csv on Windows":                {file: "name,function,data.to\r\r\na,hello,Ann\r\r\n", want: ann},
		"Windows-1252":                           {file: "name\nRen\xe9\n", refused: "not UTF-8: choose its encoding"},
		"Windows-1252 after the mark of UTF-8":   {file: "\ufeffname\nRen\xe9\n", refused: "not UTF-8"},
		"UTF-16 without a byte order mark":       {file: asUTF16("name\na\n"), refused: "UTF-16 without a byte order mark"},
		"UTF-16 that ends within a character":    {file: "\xff\xfe" + asUTF16("name\na") + "b", refused: "damaged UTF-16"},
		"a damaged workbook":                     {file: "PK\x03\x04\x14", refused: "save it as .xlsx or CSV"},
		"an empty file":                          {file: "\n", refused: "it is empty"},
		"a data column with a capital prefix":    {file: "Name;Function;DATA.to;Data.CC\na;hello;Ann;Bob\n", want: `2 {"data":{"CC":"Bob","to":"Ann"},"function":"hello","name":"a"}`},
		"a description":                          {file: "Name,Description\na,b\n", want: `2 {"description":"b","name":"a"}`},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := itemsOf(t, c.file)
			if c.refused != "" {
				if err == nil || !strings.Contains(err.Error(), c.refused) {
					t.Errorf("got %s, %v, want the error %q", got, err, c.refused)
				}
				return
			}
			if err != nil || got != c.want {
				t.Errorf("got  %s, %v\nwant %s", got, err, c.want)
			}
		})
	}
}

// asUTF16 converts ASCII to UTF-16.
func asUTF16(s string) string { return strings.Join(strings.Split(s, ""), "\x00") + "\x00" }

// The id of an item follows from its content, so that the same item gets the same id from any file.
func TestIDsOfItems(t *testing.T) {
	ids := func(file, user, again string) []string {
		in := Import{User: user, Salt: again}
		if item, isJSON := strings.CutPrefix(file, "["); isJSON {
			in.Items = []Row{{Item: []byte(strings.TrimSuffix(item, "]"))}}
		}

		f, err := readExactly(in, file)
		if err != nil {
			t.Fatal(err)
		}
		var all []string
		for _, r := range f.Rows {
			all = append(all, r.Field("id"))
		}
		return all
	}
	const head = "name,run_date_time,data.to\n"
	original := ids(head+"a,2027-01-01T09:00:00Z,Ann\nb,2027-01-01T09:00:00Z,Bob\n", "admin", "")
	for name, c := range map[string]struct {
		file, user, again string
		want              []string // the ids; "" for a new one
	}{
		"in another order, with a further item": {head + "c,2027-01-01T09:00:00Z,\nb,2027-01-01T09:00:00Z,Bob\na,2027-01-01T09:00:00Z,Ann\n", "admin", "", []string{"", original[1], original[0]}},
		"as a spreadsheet saves it":             {"name;run_date_time;data.to\r\na;2027-01-01 09:00;Ann\r\n", "admin", "", original[:1]},
		"as JSON":                               {`[{"data": {"to":"Ann"}, "run_date_time": "2027-01-01T10:00:00+01:00", "name": "a"}]`, "admin", "", original[:1]},
		"with a correction":                     {head + "a,2027-01-01T09:00:00Z,Anne\n", "admin", "", []string{""}},
		"twice in one file":                     {head + "a,2027-01-01T09:00:00Z,Ann\na,2027-01-01T09:00:00Z,Ann\n", "admin", "", []string{original[0], ""}},
		"for another user":                      {head + "a,2027-01-01T09:00:00Z,Ann\n", "ann", "", []string{""}},
		"repeated on purpose":                   {head + "a,2027-01-01T09:00:00Z,Ann\n", "admin", "may", []string{""}},
		"with an id of its own":                 {"id,name\nsci_0000000000000001,a\n", "admin", "", []string{"sci_0000000000000001"}},
		"an empty item":                         {`[{}]`, "admin", "", []string{""}},
	} {
		t.Run(name, func(t *testing.T) {
			got := ids(c.file, c.user, c.again)
			for n, want := range c.want {
				if want != "" && got[n] != want || want == "" && (len(got[n]) != 30 || got[n] == original[0] || got[n] == original[1]) {
					t.Errorf("item %d has the id %q, want %q (\"\": a new one)", n+1, got[n], want)
				}
			}
		})
	}
}
