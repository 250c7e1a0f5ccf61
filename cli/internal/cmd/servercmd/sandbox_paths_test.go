package servercmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// --read and --write accept only existing directories, and none through which functions could read Belfry's secrets.
func TestSandboxPaths(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	for _, name := range []string{"in", "out", "data", "etc"} {
		if err := os.Mkdir(name, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, link := range [][2]string{{"in", "link"}, {"data", "hidden"}} {
		if err := os.Symlink(link[0], link[1]); err != nil {
			t.Fatal(err)
		}
	}
	for name, c := range map[string]struct{ read, write, refused string }{
		"relative paths":                                 {read: "in", write: "./out"},
		"a link":                                         {read: "link", write: "out"},
		"a missing directory":                            {read: "in", write: "none", refused: "--write none: there is no such directory"},
		"the data directory":                             {read: "data", write: "out", refused: "--read data: functions could read data"},
		"the parent of the data directory":               {read: "in", write: ".", refused: "--write .: functions could read data"},
		"an empty path to read":                          {read: "", write: "out", refused: "--read is empty"},
		"an empty path to write":                         {read: "in", write: "", refused: "--write is empty"},
		"a link to the data directory":                   {read: "hidden", write: "out", refused: "--read hidden: functions could read data"},
		"the parent of a secret that does not exist yet": {read: "etc", write: "out", refused: "--read etc: functions could read etc/new"},
	} {
		paths := sandboxPaths{read: []string{c.read}, write: []string{c.write}}
		read, write, err := paths.resolve("data", "", "etc/new")
		if c.refused != "" {
			if err == nil || !strings.HasPrefix(err.Error(), c.refused) {
				t.Errorf("%s: got error %v, want %q", name, err, c.refused)
			}
		} else if want := []string{filepath.Join(dir, "in"), filepath.Join(dir, "out")}; err != nil || !slices.Equal(slices.Concat(read, write), want) {
			t.Errorf("%s: got %v and %v, error %v, want %v", name, read, write, err, want)
		}
	}
}
