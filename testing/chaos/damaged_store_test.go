//go:build linux

package chaos

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/cluster"
)

const (
	// storeFolder is the store within a data directory.
	storeFolder = "state"
	// rebuilding is in the line that a node logs if it cannot use its store.
	rebuilding = "reading the whole event log"
	// saveEvery is the longest time between two saves of a node with new events.
	saveEvery = 3 * time.Second
)

// damageStore proves that the store is only a cache of the log. Whatever happens to it, the node starts, gives no wrong
// answer, and soon answers everything without the help of an operator.
func damageStore(t *testing.T) {
	s := newSavedNode(t)
	for _, c := range []struct {
		name, from string
		unusable   bool
	}{
		{"missing", "", false},
		{"of an earlier time", s.earlier, false},
		{"of a later time", s.later, true},
		{"of a copy that went on by itself", s.forked, true},
		{"of another node", s.other, true},
	} {
		t.Run(c.name, func(t *testing.T) { s.replace(t, c.from, c.unusable) })
	}
	for _, kind := range []string{"*.sst", "MANIFEST-*", "OPTIONS-*"} {
		for _, h := range cluster.Harms(filepath.Join(s.earlier, storeFolder)) {
			// Pebble takes a damaged end of the manifest for an interrupted write, and opens the store without that record.
			hitsTheEnd := kind == "MANIFEST-*" && (h.Name == "cut by a byte" || h.Name == "a flipped bit at 8 of 8")
			if isLongRun() || hitsTheEnd || h.Name == "cut to half of its size" || h.Name == "a flipped bit at 4 of 8" {
				t.Run(kind+"/"+h.Name, func(t *testing.T) { s.harm(t, kind, h.Do) })
			}
		}
	}
	// A marker is an empty file. Its name says which manifest is the current one, or which format the store has.
	for _, kind := range []string{"marker.manifest.*", "marker.format-version.*"} {
		t.Run(kind+"/removed", func(t *testing.T) {
			s.harm(t, kind, func(dir, name string) error { return os.Remove(filepath.Join(dir, name)) })
		})
		t.Run(kind+"/a flipped bit in its name", func(t *testing.T) { s.harm(t, kind, flipInName) })
	}
	for name, first := range map[string][]question{"a list": s.lists, "a get": s.gets, "a create": s.creates} {
		t.Run(name+" finds a flipped bit among the rows", func(t *testing.T) { s.flipInRows(t, first) })
	}
	t.Run("a full disk while the node runs", func(t *testing.T) { s.fillDisk(t, false) })
	t.Run("a full disk while the node stops", func(t *testing.T) { s.fillDisk(t, true) })
}

// replace starts the node with the store of another data directory, or without one.
func (s *savedNode) replace(t *testing.T, from string, unusable bool) {
	p, store := s.copy(t)
	if err := os.RemoveAll(store); err != nil {
		t.Fatal(err)
	}
	if from != "" {
		cluster.Copy(t, store, filepath.Join(from, storeFolder))
	}
	p.Start()
	checkAnswers(t, p, s.lists)
	if unusable {
		checkRebuilt(t, p)
	}
}

func checkRebuilt(t *testing.T, p *cluster.Process) {
	t.Helper()
	if !strings.Contains(p.Stderr(), rebuilding) {
		t.Errorf("the node has not logged %q: %s", rebuilding, p.Stderr())
	}
}

// harm starts the node after damage to the largest file of a kind.
func (s *savedNode) harm(t *testing.T, kind string, do func(dir, name string) error) {
	p, store := s.copy(t)
	if err := do(store, largest(t, store, kind)); err != nil {
		t.Fatal(err)
	}
	p.Start()
	checkAnswers(t, p, s.lists)
}

// largest returns the name of the largest file that matches a pattern. Of manifests it returns the newest one, since a
// start reads no other.
func largest(t *testing.T, dir, pattern string) (name string) {
	t.Helper()
	all, err := filepath.Glob(filepath.Join(dir, pattern))
	if err != nil || len(all) == 0 {
		t.Fatalf("the store has no file %s: %v", pattern, err)
	}
	if pattern == "MANIFEST-*" {
		return filepath.Base(slices.Max(all))
	}
	size := int64(-1)
	for _, file := range all {
		info, err := os.Stat(file)
		if err != nil {
			t.Fatal(err)
		}
		if info.Size() > size {
			name, size = info.Name(), info.Size()
		}
	}
	return name
}

// flipInName flips a bit in the last digit of a file's name.
func flipInName(dir, name string) error {
	flipped := []byte(name)
	flipped[len(flipped)-1] ^= 1
	return os.Rename(filepath.Join(dir, name), filepath.Join(dir, string(flipped)))
}

// flipInRows flips a bit in the middle of the largest table, where rows are. A start does not read them, so the first
// questions find the damage while the node serves.
func (s *savedNode) flipInRows(t *testing.T, first []question) {
	p, store := s.copy(t)
	file := filepath.Join(store, largest(t, store, "*.sst"))
	table, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	table[len(table)/2] ^= 0x10
	if err := os.WriteFile(file, table, 0o600); err != nil {
		t.Fatal(err)
	}
	p.Start()
	t.Logf("the start has found the damage: %t", strings.Contains(p.Stderr(), rebuilding))
	checkAnswers(t, p, slices.Concat(first, s.lists))
	checkRebuilt(t, p)
}

// fillDisk fills the disk of a node with unsaved items. The next save fails: a regular one, or that of a stop. The node
// must have all items once there is space, and after a kill.
func (s *savedNode) fillDisk(t *testing.T, stop bool) {
	d, err := cluster.NewDisk(t, 48)
	if err != nil {
		cluster.LeftOut("chaos: the store on a full disk", err)
		t.Skip(err)
	}
	p := cluster.New(t, "--no-exec")
	p.Dir = filepath.Join(d.Dir, "data")
	cluster.Copy(t, p.Dir, s.dir)
	p.Start()
	nc := p.Conn()
	createItems(t, nc, "full", itemsOfStage)
	questions := listQuestions(t, nc)
	if err := d.Fill(); err != nil {
		t.Fatal(err)
	}
	if stop {
		if err := p.Stop(); err != nil && strings.Contains(err.Error(), "was killed") { // it may report the failed save
			t.Errorf("the node does not stop: %v: %s", err, p.Stderr())
		}
	}
	// A save leaves no trace that a test could wait for while the disk is full.
	for end := time.Now().Add(saveEvery + time.Second); !stop && time.Now().Before(end); time.Sleep(time.Second) {
		for _, q := range questions {
			if got, code := send(nc, q.verb, q.body); got != q.want && !isHonest(code) {
				t.Fatalf("with a full disk %s %s is answered with %.300s\nwant %.300s", q.verb, q.body, got, q.want)
			}
		}
	}
	if err := d.Free(); err != nil {
		t.Fatal(err)
	}
	if !stop {
		checkAnswers(t, p, questions)
		mustAnswer(t, nc, "user.create", `{"id":"ann","name":"Ann"}`)
		p.Kill()
	}
	p.Start()
	checkAnswers(t, p, questions)
}
