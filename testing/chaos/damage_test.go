//go:build linux

package chaos

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/server"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// isLongRun reports whether `make chaos` runs the tests.
func isLongRun() bool { return os.Getenv("CHAOS_MINUTES") != "" }

// TestDamage proves that a node never starts with damaged data. It damages files in the data directory of a killed node
// and starts the node again. The node must either start with all acknowledged data, or refuse to start. In the second
// case it must name the damage and what to do, change no file, and start once the file is restored.
//
// `make chaos` damages every file in every way. A short run does so only for the file with the events, and damages each
// other file in a fifth of the ways. The store is never a reason to refuse: see damageStore.
func TestDamage(t *testing.T) {
	setting.Long(t)
	t.Run("the store", damageStore)
	l := newKilledNode(t)
	l.removeParts(t)
	t.Run("an earlier version, without nats, raft, reached", l.removeStores)
	l.replaceStores(t)
	l.damagePages(t)
	for n, file := range files(t, l.dir) {
		for k, h := range cluster.Harms(l.earlier) {
			if !isLongRun() && k%5 != n%5 && !strings.HasSuffix(file, "EVENTS/msgs/1.blk") {
				continue
			}
			t.Run(file+"/"+h.Name, func(t *testing.T) { l.checkStartAfterDamage(t, file, h) })
		}
	}
	events := filepath.Join("nats", "jetstream", "BELFRY", "streams", "BELFRY_EVENTS", "msgs", "1.blk")
	compress(t, filepath.Join(l.dir, events))
	for _, h := range append(cluster.Harms(l.earlier), cluster.Harm{Name: "no damage", Do: func(string, string) error { return nil }}) {
		t.Run("compressed events/"+h.Name, func(t *testing.T) { l.checkStartAfterDamage(t, events, h) })
	}
}

// compress compresses a block of events, as the NATS server does once it is full.
func compress(t *testing.T, file string) {
	t.Helper()
	records, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	last := len(records) - 8 // the last checksum stays as it is
	packed := bytes.NewBuffer(binary.AppendUvarint([]byte("cmp\x01"), uint64(len(records))))
	w := s2.NewWriter(packed)
	_, err = w.Write(records[:last])
	if err = errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, append(packed.Bytes(), records[last:]...), 0o600); err != nil {
		t.Fatal(err)
	}
}

// damagePages starts the node with one changed byte in the Raft store. Each sub-test changes the header of another
// page.
func (l *killedNode) damagePages(t *testing.T) {
	file := filepath.Join("raft", "raft.db")
	raw, err := os.ReadFile(filepath.Join(l.dir, file))
	if err != nil {
		t.Fatal(err)
	}
	for n, at := 0, 2*os.Getpagesize(); at < len(raw); n, at = n+1, at+os.Getpagesize() {
		if !isLongRun() && n >= 8 {
			return
		}
		for _, offset := range []int{at + 12, at + 24} {
			t.Run(fmt.Sprintf("%s/a damaged byte at %d", file, offset), func(t *testing.T) {
				l.checkStartAfterDamage(t, file, cluster.Harm{Do: func(dir, name string) error {
					damaged := bytes.Clone(raw)
					damaged[offset] ^= 0xff
					return os.WriteFile(filepath.Join(dir, name), damaged, 0o600)
				}})
			})
		}
	}
}

// removeParts starts the node without some parts of its data directory. Each sub-test removes another combination.
func (l *killedNode) removeParts(t *testing.T) {
	parts := []string{"belfry.json", "nats", "raft", storeFolder, "reached"}
	for set := 1; set < 1<<len(parts); set++ {
		var removed []string
		for n, part := range parts {
			if set&(1<<n) != 0 {
				removed = append(removed, part)
			}
		}
		if !isLongRun() && len(removed) > 2 && set%5 != 0 {
			continue
		}
		t.Run("without "+strings.Join(removed, " "), func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "data")
			cluster.Copy(t, dir, l.dir)
			for _, part := range removed {
				if err := os.RemoveAll(filepath.Join(dir, part)); err != nil {
					t.Fatal(err)
				}
			}
			l.checkStart(t, dir, removed)
		})
	}
}

// removeStores starts a node without its events, but with a snapshot. That and its belfry.json are of an earlier version,
// which did not record that there were events.
func (l *killedNode) removeStores(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	cluster.Copy(t, dir, l.dir)
	removed := []string{"nats", "raft", "reached"}
	if err := errors.Join(os.RemoveAll(filepath.Join(dir, storeFolder)), os.WriteFile(filepath.Join(dir, "snapshot"), []byte("a state"), 0o600)); err != nil {
		t.Fatal(err)
	}
	for _, part := range removed {
		if err := os.RemoveAll(filepath.Join(dir, part)); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, "belfry.json"), []byte(`{"mode":"standalone","node":"local","format":1}`), 0o600); err != nil {
		t.Fatal(err)
	}
	l.checkStart(t, dir, removed)
}

// replaceStores starts the node with a folder from an earlier copy, or from another node.
func (l *killedNode) replaceStores(t *testing.T) {
	other := filepath.Join(t.TempDir(), "data")
	if err := (&killedNode{}).start(t, other); err != nil {
		t.Fatal(err)
	}
	for source, from := range map[string]string{"an earlier copy": l.earlier, "another node": other} {
		for _, folder := range []string{"nats", "raft"} {
			t.Run(folder+" of "+source, func(t *testing.T) {
				dir := filepath.Join(t.TempDir(), "data")
				cluster.Copy(t, dir, l.dir)
				if err := os.RemoveAll(filepath.Join(dir, folder)); err != nil {
					t.Fatal(err)
				}
				cluster.Copy(t, filepath.Join(dir, folder), filepath.Join(from, folder))
				l.checkStart(t, dir, []string{folder})
			})
		}
	}
}

// checkStartAfterDamage damages a file in a copy of the data directory, and checks the start.
func (l *killedNode) checkStartAfterDamage(t *testing.T, file string, h cluster.Harm) {
	dir := filepath.Join(t.TempDir(), "data")
	cluster.Copy(t, dir, l.dir)
	if err := h.Do(dir, file); err != nil {
		t.Fatal(err)
	}
	l.checkStart(t, dir, []string{file})
}

// checkStart starts a node on a directory in which the named files or folders are damaged. The node must start with all
// data, or refuse to start as TestDamage says.
func (l *killedNode) checkStart(t *testing.T, dir string, damaged []string) {
	t.Helper()
	before := cluster.Fingerprint(t, dir)
	err := l.start(t, dir)
	if err == nil {
		t.Log("the node started with all data")
		return
	}
	checkRefusal(t, damaged, err)
	if changed := cluster.Changed(before, cluster.Fingerprint(t, dir)); len(changed) > 0 {
		t.Errorf("the node refused to start, but changed files: %s", changed)
	}
	for _, name := range damaged { // restore the files
		to, from := filepath.Join(dir, name), filepath.Join(l.dir, name)
		if err := os.RemoveAll(to); err != nil {
			t.Fatal(err)
		}
		if is, err := os.Stat(from); err != nil {
			t.Fatal(err)
		} else if is.IsDir() {
			cluster.Copy(t, to, from)
			continue
		}
		content, err := os.ReadFile(from)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(to, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := l.start(t, dir); err != nil {
		t.Errorf("the node does not start after the files were restored: %v", err)
	}
}

// start starts and stops a node within the test process, which is faster. It returns the error of a refused start. If
// the node starts, start checks that it has all data.
func (l *killedNode) start(t *testing.T, dir string) error {
	t.Helper()
	n, err := server.New(server.Config{
		DataDir: dir, NATSAddr: "127.0.0.1:0", HTTPAddr: "127.0.0.1:0", RaftAddr: "127.0.0.1:0", NoExec: true, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	defer func() {
		if err := n.Stop(ctx); err != nil {
			t.Error(err)
		}
	}()
	if err := n.Start(ctx); err != nil || l.dir == "" {
		return err // a new node has no data to check
	}
	l.checkUnchanged(t, func(name string) *nats.Conn {
		nc, err := n.CallerConn(name)
		if err != nil {
			t.Fatal(err)
		}
		return nc
	})
	return nil
}

// files returns the files in a directory that are not empty. It omits the folder python, which each start writes again,
// and the store, which damageStore covers.
func files(t *testing.T, dir string) (all []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		info, err := e.Info()
		if err != nil || info.Size() == 0 {
			return err
		}
		name, err := filepath.Rel(dir, path)
		if !strings.HasPrefix(name, "python") && !strings.HasPrefix(name, storeFolder+"/") {
			all = append(all, name)
		}
		return err
	})
	if err != nil || len(all) < 8 {
		t.Fatalf("got the files %v, %v, want at least 8", all, err)
	}
	return all
}

// remedy matches the part of an error that says what to do.
var remedy = regexp.MustCompile(`restore|put back|choose an|start it with|use the version|as root, run|--`)

// checkRefusal checks that the error of a refused start is one line that names the damage and says what to do.
func checkRefusal(t *testing.T, damaged []string, err error) {
	t.Helper()
	text := err.Error()
	t.Log(text)
	if strings.Contains(text, "\n") {
		t.Error("the error has more than one line")
	}
	if !slices.ContainsFunc(damaged, func(name string) bool {
		folder, _, _ := strings.Cut(name, "/") // an error about meta.sum names only the folder of its stream
		return strings.Contains(text, filepath.Base(name)) || strings.Contains(text, "/"+folder)
	}) {
		t.Errorf("the error does not name the damaged %s", damaged)
	}
	if !remedy.MatchString(text) {
		t.Error("the error does not say what to do")
	}
}
