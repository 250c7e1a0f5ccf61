package runcmd

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestLocalNamesAreSafeAndDistinct(t *testing.T) {
	long := strings.Repeat("é", 125) + ".xlsx"
	names := localNames{}

	for _, test := range [][2]string{
		{"Über uns.csv", "Über uns.csv"},
		{"über uns.CSV", "über uns-2.CSV"},
		{"../a", "_._a"},
		{"..", "__"},
		{"", "_"},
		{".profile", "_profile"},
		{"-r", "_r"},
		{`C:\a`, "C__a"},
		{"nul.txt", "_nul.txt"},
		{"a\x1b\u202eb", "a__b"},
		{long, long},
		{long, strings.Repeat("é", 124) + "-2.xlsx"},
	} {
		if got := names.take(test[0]); got != test[1] {
			t.Errorf("%q is saved as %q, want %q", test[0], got, test[1])
		}
	}
}

func TestANameSelectsTheLastFileOfEachRun(t *testing.T) {
	all := []api.RunFile{{ID: "1", Run: "r", Name: "a"}, {ID: "2", Run: "r", Name: "a"}, {ID: "3", Run: "r", Name: "b"}, {ID: "4", Run: "s", Name: "a"}}

	for wanted, want := range map[string]string{"": "234", "a": "24", "1 b": "13", "a c": ""} {
		files, err := chooseFiles(all, strings.Fields(wanted))

		var got strings.Builder
		for _, file := range files {
			got.WriteString(file.ID)
		}
		if got.String() != want || api.Is(err, api.NotFound) != (want == "") {
			t.Errorf("%q selects %q, want %q: %v", wanted, &got, want, err)
		}
	}
}

func TestAFailedDownloadKeepsTheEarlierFileAndLeavesNoOther(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "report")
	if err := os.WriteFile(path, []byte("earlier"), 0o600); err != nil {
		t.Fatal(err)
	}

	err := writeWhole(path, true, func(to io.Writer) error {
		_, _ = io.WriteString(to, "half")
		return io.ErrUnexpectedEOF
	})

	content, _ := os.ReadFile(path)
	entries, _ := os.ReadDir(dir)
	if !errors.Is(err, io.ErrUnexpectedEOF) || string(content) != "earlier" || len(entries) != 1 {
		t.Errorf("got %v, the content %q and the files %v", err, content, entries)
	}
}
