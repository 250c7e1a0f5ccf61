package cluster

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// Harm is one kind of damage to a file in the data directory of a stopped node.
type Harm struct {
	Name string
	// Do damages a file of the data directory dir.
	Do func(dir, name string) error
}

// Harms returns all kinds of damage. Earlier is an older copy of the data directory, from
// which one kind of damage restores the file.
func Harms(earlier string) []Harm {
	edit := func(change func([]byte) []byte) func(string, string) error {
		return func(dir, name string) error {
			file := filepath.Join(dir, name)
			content, err := os.ReadFile(file)
			if err != nil {
				return err
			}
			return os.WriteFile(file, change(content), 0o600)
		}
	}
	all := []Harm{
		{"removed", func(dir, name string) error { return os.Remove(filepath.Join(dir, name)) }},
		{"cut to half of its size", edit(func(b []byte) []byte { return b[:len(b)/2] })},
		{"cut by a byte", edit(func(b []byte) []byte { return b[:len(b)-1] })},
		{"emptied", edit(func([]byte) []byte { return nil })},
		{"zeros in its middle", edit(func(b []byte) []byte { clear(b[len(b)/3 : len(b)/2+1]); return b })},
		{"zeros appended", edit(func(b []byte) []byte { return append(b, make([]byte, 4096)...) })},
		{"its content twice", edit(func(b []byte) []byte { return append(b, b...) })},
		{"another file's content", func(dir, name string) error {
			other, err := neighbour(filepath.Join(dir, name))
			if err != nil {
				return err
			}
			return os.WriteFile(filepath.Join(dir, name), other, 0o600)
		}},
		{"impossible to open", func(dir, name string) error { // for root, too
			file := filepath.Join(dir, name)
			if err := os.Remove(file); err != nil {
				return err
			}
			return os.Mkdir(file, 0o700)
		}},
		{"from an earlier copy", func(dir, name string) error {
			old, err := os.ReadFile(filepath.Join(earlier, name))
			if err != nil {
				return os.Remove(filepath.Join(dir, name)) // the older copy lacks the file
			}
			return os.WriteFile(filepath.Join(dir, name), old, 0o600)
		}},
	}
	const flips = 9
	for n := range flips {
		part := float64(n) / (flips - 1)
		all = append(all, Harm{fmt.Sprintf("a flipped bit at %d of %d", n, flips-1), edit(func(b []byte) []byte { return flip(b, part) })})
	}
	return all
}

// flip flips a bit at a relative position of a file. It counts only bytes that are not
// zero, since stores keep unused space.
func flip(raw []byte, part float64) []byte {
	var held []int
	for n, b := range raw {
		if b != 0 {
			held = append(held, n)
		}
	}
	if len(held) > 0 {
		raw[held[int(float64(len(held)-1)*part)]] ^= 0x10
	}
	return raw
}

// neighbour returns the different content of another file in the same folder.
func neighbour(file string) ([]byte, error) {
	own, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(filepath.Dir(file))
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		other, err := os.ReadFile(filepath.Join(filepath.Dir(file), e.Name()))
		if err == nil && len(other) > 0 && !bytes.Equal(own, other) {
			return other, nil
		}
	}
	return []byte("the content of another file\n"), nil
}

// Fingerprint returns a hash of the content and the mode of each file below dir. It leaves
// out the lock file and the secret for local commands, which each start writes.
func Fingerprint(t testing.TB, dir string) map[string]string {
	t.Helper()
	all, err := fingerprint(dir)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func fingerprint(dir string) (map[string]string, error) {
	all := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.Name() == "belfry.lock" || e.Name() == api.LocalAccessFile {
			return err
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		var content []byte
		if !e.IsDir() {
			if content, err = os.ReadFile(path); err != nil {
				return err
			}
		}
		all[strings.TrimPrefix(path, dir)] = fmt.Sprintf("%s %d %x", info.Mode(), len(content), sha256.Sum256(content))
		return nil
	})
	return all, err
}

// Changed lists the differences between two fingerprints.
func Changed(before, after map[string]string) (all []string) {
	for name, is := range after {
		if was, ok := before[name]; !ok {
			all = append(all, name+" is new")
		} else if was != is {
			all = append(all, name+" has changed")
		}
	}
	for name := range before {
		if _, ok := after[name]; !ok {
			all = append(all, name+" is gone")
		}
	}
	return all
}
