package project

import (
	"encoding/json/jsontext"
	"testing"

	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/node/api"
)

func TestAnEditLeavesTheRestOfAFile(t *testing.T) {
	const two = "[[trigger]]\nname = 'a'\n\n[[trigger]] # second\nname = 'b'\n"
	for name, c := range map[string]struct{ file, text, table, key, value, want string }{
		"a new key follows the last":         {manifest, two, "trigger.0", "jitter", `"1s"`, "[[trigger]]\nname = 'a'\njitter = \"1s\"\n\n[[trigger]] # second\nname = 'b'\n"},
		"a long value keeps its comment":     {manifest, "[[limit]]\nfunctions = [\n'a',\n] # why\nburst = 1", "limit.0", "functions", `["b"]`, "[[limit]]\nfunctions = [\"b\"] # why\nburst = 1"},
		"a table within becomes a key":       {manifest, two + "[trigger.data]\nx = 1\n", "trigger.1", "data", `{"y":2}`, two + "data = { y = 2 }\n"},
		"dotted keys become one":             {manifest, two + "retry.a = 1\nretry.b = 2\n", "trigger.1", "retry", `{"a":2}`, two + "retry = { a = 2 }\n"},
		"a table goes with its keys":         {manifest, two, "trigger.0", "", "", "\n[[trigger]] # second\nname = 'b'\n"},
		"a block gets the header it lacks":   {"a.py", "# /// script\n# [[tool.belfry.rule]]\n# ///\n", blockTable, "pool", `"x"`, "# /// script\n# [tool.belfry]\n# pool = \"x\"\n# [[tool.belfry.rule]]\n# ///\n"},
		"a key at the top precedes a header": {"a.py", "# /// script\n# [tool.belfry]\n# ///\n", "", "dependencies", `["x"]`, "# /// script\n# dependencies = [\"x\"]\n# [tool.belfry]\n# ///\n"},
		"a record in braces is refused":      {manifest, "limit = [{name = 'a'}]", "limit.0", "burst", "1", ""},
	} {
		files := &tree{edits: map[string]string{c.file: c.text}}
		var value jsontext.Value
		if c.value != "" {
			value = jsontext.Value(c.value)
		}
		if err := files.set(c.file, c.table, c.key, value); (err != nil) != (c.want == "") || err == nil && files.edits[c.file] != c.want {
			t.Errorf("%s: %v\n%s", name, err, files.edits[c.file])
		}
	}
}

func anyJSON(t *rapid.T, depth int) any {
	switch rapid.IntRange(0, min(5, 3+depth)).Draw(t, "kind") {
	case 0:
		return rapid.OneOf(rapid.String(), rapid.StringOf(rapid.RuneFrom([]rune("\"'\\\n#/ \x7f\u2028.")))).Draw(t, "text")
	case 1:
		return rapid.Int64().Draw(t, "whole")
	case 2:
		return jsontext.Value(formatFloat(rapid.Float64().Draw(t, "float")))
	case 3:
		return rapid.Bool().Draw(t, "bool")
	case 4:
		return rapid.SliceOfN(rapid.Custom(func(t *rapid.T) any { return anyJSON(t, depth-1) }), 0, 4).Draw(t, "list")
	}
	return rapid.MapOfN(rapid.String(), rapid.Custom(func(t *rapid.T) any { return anyJSON(t, depth-1) }), 0, 4).Draw(t, "table")
}

func TestDataComesBackFromABlockAsItWas(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		data := api.JSON(anyJSON(t, 3))
		files := &tree{edits: map[string]string{"a.py": "# /// script\n# [tool.belfry]\n# ///\n"}}
		if err := files.set("a.py", blockTable, "data", data); err != nil || !fitsTOML(data) {
			t.Fatalf("%s: %v", data, err)
		}
		doc, err := blockOf("a.py", files.edits["a.py"])
		if err != nil {
			t.Fatal(err)
		}
		want := `{"tool":{"belfry":{"data":` + string(data) + `}}}`
		if got := doc.appendJSON(nil, "", doc.values); string(got) != want {
			t.Fatalf("got %s, want %s", got, want)
		}
	})
}
