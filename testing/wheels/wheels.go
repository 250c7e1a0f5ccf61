// Package wheels builds small Python packages for tests, and serves them as a package index.
package wheels

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// NeedUV skips a test on a machine without uv. In CI it fails the test.
func NeedUV(t testing.TB) {
	t.Helper()
	if _, err := exec.LookPath("uv"); err == nil {
		return
	}
	if os.Getenv("CI") == "true" {
		t.Fatal("uv is missing: see node/manual/packages.md")
	}
	t.Skip("uv is missing: see node/manual/packages.md")
}

// Wheel is a package with a module of its name, which has VERSION.
type Wheel struct {
	Name, Version string
	Metadata      []string          // further lines, such as "Requires-Dist: other"
	Files         map[string]string // further files, by path
	Tag           string            // defaults to "py3-none-any"
}

// Add writes wheels into the index.
func (x *Index) Add(all ...Wheel) {
	x.t.Helper()
	for _, w := range all {
		info := w.Name + "-" + w.Version + ".dist-info/"
		tag := cmp.Or(w.Tag, "py3-none-any")
		files := map[string]string{
			w.Name + "/__init__.py": fmt.Sprintf("VERSION = %q\n", w.Version),
			info + "METADATA":       strings.Join(append([]string{"Metadata-Version: 2.1", "Name: " + w.Name, "Version: " + w.Version}, w.Metadata...), "\n") + "\n",
			info + "WHEEL":          "Wheel-Version: 1.0\nGenerator: test\nRoot-Is-Purelib: true\nTag: " + tag + "\n",
			info + "RECORD":         "",
		}
		maps.Copy(files, w.Files)
		for path := range files {
			files[info+"RECORD"] += path + ",,\n"
		}
		var b bytes.Buffer
		archive := zip.NewWriter(&b)
		for path, text := range files {
			f, err := archive.Create(path)
			if err == nil {
				_, err = f.Write([]byte(text))
			}
			x.must(err)
		}
		x.must(errors.Join(archive.Close(), os.WriteFile(filepath.Join(x.Dir, w.Name+"-"+w.Version+"-"+tag+".whl"), b.Bytes(), 0o644)))
	}
}

// Source returns the files of a project whose build runs code. It needs no other package to build.
func Source(code string) map[string]string {
	return map[string]string{
		"pyproject.toml": "[build-system]\nrequires = []\nbuild-backend = \"backend\"\nbackend-path = [\".\"]\n",
		"backend.py":     code + "\n",
	}
}

// AddSource writes a source distribution into the index, and returns its path. Its build runs code.
func (x *Index) AddSource(name, version, code string) string {
	x.t.Helper()
	var b bytes.Buffer
	compressed := gzip.NewWriter(&b)
	archive := tar.NewWriter(compressed)
	for path, text := range Source(code) {
		x.must(archive.WriteHeader(&tar.Header{Name: name + "-" + version + "/" + path, Mode: 0o644, Size: int64(len(text))}))
		_, err := archive.Write([]byte(text))
		x.must(err)
	}
	path := filepath.Join(x.Dir, name+"-"+version+".tar.gz")
	x.must(errors.Join(archive.Close(), compressed.Close(), os.WriteFile(path, b.Bytes(), 0o644)))
	return path
}

func (x *Index) must(err error) {
	x.t.Helper()
	if err != nil {
		x.t.Fatal(err)
	}
}

// Cache returns a directory for environments that workers with users of their own can reach.
func Cache(t testing.TB) string {
	t.Helper()
	dir := t.TempDir()
	if err := errors.Join(os.Chmod(dir, 0o755), os.Chmod(filepath.Dir(dir), 0o755)); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "cache")
}

// EmptyCache removes all that an idle executor has installed or downloaded, as on a new machine.
func EmptyCache(t testing.TB, cache string) {
	t.Helper()
	if err := os.RemoveAll(cache); err != nil {
		t.Fatal(err)
	}
}

// Block is the beginning of a function with these dependencies.
func Block(dependencies ...string) string {
	quoted := make([]string, len(dependencies))
	for n, d := range dependencies {
		quoted[n] = fmt.Sprintf("%q", d)
	}
	return "# /// script\n# dependencies = [" + strings.Join(quoted, ", ") + "]\n# [tool.belfry]\n# ///\n"
}
