package shim_test

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/python/shim"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestTheWheelHasAVersionOfPEP440(t *testing.T) {
	for belfry, python := range map[string]string{
		"0.1.0-dev":                             "0.1.0.dev0",
		"0.1.0-dev+0c2c33a.2027-01-05.modified": "0.1.0.dev0+0c2c33a.2027.1.5.modified",
		"0.1.0-dev+0012345.2026-12-21":          "0.1.0.dev0+12345.2026.12.21",
		"1.0.0-rc.2+1c2c33a.2026-12-21":         "1.0.0rc2",
		"1.0.0+1c2c33a.2026-12-21":              "1.0.0",
	} {
		if name, _, err := shim.Wheel(belfry); err != nil || name != "valstorm-"+python+"-py3-none-any.whl" {
			t.Errorf("%s: got %q, %v, want the version %s", belfry, name, err, python)
		}
	}
	if name, _, err := shim.Wheel("latest"); err == nil {
		t.Errorf("got %q for a version without numbers, want an error", name)
	}
}

func TestTheWheelHasAllOfValstormAndRecordsIt(t *testing.T) {
	const info = "valstorm-1.0.0.dist-info/"
	_, content, err := shim.Wheel("1.0.0")
	if err != nil {
		t.Fatal(err)
	}
	wheel := must(zip.NewReader(bytes.NewReader(content), int64(len(content))))
	var names []string
	var record strings.Builder
	for _, f := range wheel.File {
		names = append(names, f.Name)
		if f.Modified.Year() != 1980 || f.Mode() != 0o644 {
			t.Errorf("%s has the time %v and the mode %v, want the same in each build", f.Name, f.Modified, f.Mode())
		}
		if text := must(fs.ReadFile(wheel, f.Name)); f.Name != info+"RECORD" {
			sum := sha256.Sum256(text)
			fmt.Fprintf(&record, "%s,sha256=%s,%d\n", f.Name, base64.RawURLEncoding.EncodeToString(sum[:]), len(text))
		}
	}
	if got, want := string(must(fs.ReadFile(wheel, info+"RECORD"))), record.String()+info+"RECORD,,\n"; got != want {
		t.Errorf("RECORD is\n%s\nwant\n%s", got, want)
	}

	want := []string{info + "LICENSE", info + "METADATA", info + "RECORD", info + "WHEEL"}
	err = filepath.WalkDir("valstorm", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && !strings.Contains(path, "__pycache__") {
			want = append(want, filepath.ToSlash(path))
		}
		return err
	})
	slices.Sort(want)
	if slices.Sort(names); err != nil || !slices.Equal(names, want) {
		t.Errorf("the wheel has %v, want %v: %v", names, want, err)
	}
	if !bytes.Equal(must(fs.ReadFile(wheel, info+"LICENSE")), must(os.ReadFile("../../../LICENSE"))) {
		t.Error("the wheel has another license than the repository: copy LICENSE to exec/python/shim")
	}
}
