package fileset_test

import (
	"maps"
	"strconv"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api/fileset"
)

func TestEqualFilesShareASet(t *testing.T) {
	texts := map[string]string{"b.py": "x = \"<é>\"\n", "a.py": ""}
	set := fileset.Of(texts)
	if want := `{"a.py":"","b.py":"x = \"<é>\"\n"}`; set.JSON != want {
		t.Errorf("got %s, want %s", set.JSON, want)
	}
	for _, raw := range []string{set.JSON, `{ "b.py": "x = \"\u003cé>\"\n", "a.py": "" }`} {
		if fileset.Parse([]byte(raw)) != set {
			t.Errorf("%s gives another set", raw)
		}
	}

	texts["a.py"] = "changed"
	if next := fileset.Of(texts); next.Sum == set.Sum || !maps.Equal(next.Texts, texts) || set.Texts["a.py"] != "" {
		t.Errorf("after a change, the old set has %v and the new one %v", set.Texts, next.Texts)
	}
}

func TestTheJSONOfASetIsSorted(t *testing.T) {
	for _, texts := range []map[string]string{
		{"a/b": "<é>\u2028\x00\x7f\t\\", `a"`: "\U0001f600", "a": "", "a#": "", "B": ""},
		{"\uff21": "", "\U0001f600": ""},
	} {
		got := fileset.Of(texts).JSON
		if want := fileset.Sorted([]byte(got)); got != string(want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestOnlyObjectsOfStringsAreSets(t *testing.T) {
	for _, raw := range []string{"", "null", "[]", `{"a":null}`, `{"a":1}`, `{"a":"","a":""}`, `{"a":""`, "{\"a\":\"\xff\"}"} {
		if set := fileset.Parse([]byte(raw)); set != nil {
			t.Errorf("%q gives %v", raw, set.Texts)
		}
	}
}

func TestTheCacheIsBounded(t *testing.T) {
	first := fileset.Of(map[string]string{"a": "first"})
	for n := range 100 {
		fileset.Of(map[string]string{"a": strconv.Itoa(n)})
	}
	large := fileset.Of(map[string]string{"a": strings.Repeat("x", 2<<20)})

	if fileset.Of(first.Texts) == first || fileset.Of(large.Texts) == large {
		t.Error("the cache keeps an old or a large set")
	}
}

func TestCutTakesOnlyTheObjectsOwnFiles(t *testing.T) {
	set := fileset.Of(map[string]string{"a.py": "x = 1\n"})
	for object, want := range map[string]string{ // "" if nothing is cut
		`{"files":SET}`: `{"files":{}}`,
		`{"data":{"files":{}},"files":SET,"z":1}`: `{"data":{"files":{}},"files":{},"z":1}`,
		`{"files":SET,"files":SET`:                `{"files":{},"files":SET`,
		`{"data":{"files":SET}}`:                  "",
		`{"my\"files":SET}`:                       "",
		`{"files": SET,"data":{"files":{}}}`:      "",
		`{"a":1} {"files":SET}`:                   "",
		`["files",{"files":SET}]`:                 "",
		`{"files":{"a.py":"x = 1\n","b.py":""}}`:  "",
		`{"files":{`:                              "",
	} {
		object = strings.ReplaceAll(object, "SET", set.JSON)
		want = strings.ReplaceAll(want, "SET", set.JSON)

		rest, files := fileset.Cut([]byte(object))
		if (files == nil) != (want == "") || files != nil && string(rest) != want {
			t.Errorf("%s is cut to %s, want %q", object, rest, want)
		}
		if whole := files.Paste(rest); string(whole) != object {
			t.Errorf("%s is pasted to %s", object, whole)
		}
	}
}
