package input

import (
	"fmt"
	"strings"
	"testing"
)

func TestReadJSONRows(t *testing.T) {
	for name, c := range map[string]struct{ file, want, refused string }{
		"a JSON array":                {file: "[{\"name\":\"a\"},\n{\"name\":\"b\"}]\n", want: `1 {"name":"a"}` + "\n" + `2 {"name":"b"}`},
		"JSON lines":                  {file: "{\"name\":\"a\"}\r\n\r\n{\"name\":\"b\"}", want: `1 {"name":"a"}` + "\n" + `3 {"name":"b"}`},
		"one JSON object":             {file: "\n{\"name\":\n\"a\"}\n", want: "2 {\"name\":\n\"a\"}"},
		"the request of the API":      {file: `{"items": [{"name":"a"},{"name":"b"}]}`, want: `1 {"name":"a"}` + "\n" + `2 {"name":"b"}`},
		"incomplete JSON":             {file: "[\n{\"name\":\n", refused: "this is not JSON (line 3: unexpected EOF"},
		"a second bracket":            {file: "[\n{}]]", refused: "this is not JSON (line 2: "},
		"a comment before JSON":       {file: "// exported\n[{}]", refused: "this is not JSON (line 1: invalid character '/'"},
		"a comment within JSON":       {file: "[{},\n# b\n{}]", refused: "this is not JSON (line 2: invalid character '#'"},
		"a coding line before JSON":   {file: "# coding: cp1252\n[{\"name\":\"René\"}]", refused: "this is not JSON (line 1: invalid character '#'"},
		"commas between JSON lines":   {file: "{},\n{}", refused: "line 1: invalid character ','"},
		"a comma after the last item": {file: "[{},\n{},\n]", refused: "line 2: invalid character ','"},
	} {
		rows, _, err := ReadJSONRows([]byte(c.file), "items")

		var all []string
		for _, r := range rows {
			all = append(all, fmt.Sprint(r.At, " ", string(r.Item)))
		}

		got := strings.Join(all, "\n")
		if got != c.want || (err != nil) != (c.refused != "") || !strings.Contains(fmt.Sprint(err), c.refused) {
			t.Errorf("%s: got %s, %v, want %+v", name, got, err, c)
		}
	}
}
