package servercmd

import (
	"context"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// This file notices when source files are saved, added or deleted.
//
// It compares scans. Unlike notifications of the kernel, they work on the shared folders of containers, and have no limit on
// the number of folders.

const (
	// A pause lasts pausePerScan times as long as the scan before it, so a large tree takes 5% of a processor.
	pausePerScan = 20
	pauseMin     = 250 * time.Millisecond
	pauseMax     = 3 * time.Second

	// A burst of changes is over after a quiet time, or after settleMax if a file never rests.
	quiet     = 100 * time.Millisecond
	settleMax = 3 * time.Second
)

// watchConfig says what to watch.
type watchConfig struct {
	// Dir is searched without hidden files, virtual environments and caches.
	Dir string
	// Match selects files by their path below Dir, with slashes.
	Match func(file string) bool
	// Files are watched too, wherever they are. They need not exist.
	Files []string
}

// watcher is for one goroutine.
type watcher struct {
	cfg   watchConfig
	seen  snapshot
	pause time.Duration
}

// newWatcher takes the present files as the unchanged ones.
func newWatcher(cfg watchConfig) *watcher {
	w := &watcher{cfg: cfg}
	w.seen = w.scan()
	return w
}

// Wait returns the files that have changed since the last call, once they rest. It returns none when ctx ends.
func (w *watcher) Wait(ctx context.Context) []string {
	for sleep(ctx, w.pause) {
		now := w.scan()
		if len(now.changedSince(w.seen)) == 0 {
			continue
		}

		now = w.settle(ctx, now)
		changed := now.changedSince(w.seen)
		w.seen = now
		if len(changed) > 0 && ctx.Err() == nil {
			return changed
		}
	}
	return nil
}

func (w *watcher) settle(ctx context.Context, last snapshot) snapshot {
	ctx, cancel := context.WithTimeout(ctx, settleMax)
	defer cancel()

	for sleep(ctx, quiet) {
		now := w.scan()
		if len(now.changedSince(last)) == 0 {
			break
		}
		last = now
	}
	return last
}

// sleep returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

func (w *watcher) scan() snapshot {
	began := time.Now()

	files := make(snapshot, len(w.seen))
	w.scanDir(".", files)
	for _, file := range w.cfg.Files {
		files.add(file)
	}

	w.pause = min(max(pausePerScan*time.Since(began), pauseMin), pauseMax)
	return files
}

func (w *watcher) scanDir(dir string, files snapshot) {
	entries, _ := os.ReadDir(filepath.Join(w.cfg.Dir, dir)) // an unreadable folder counts as empty
	if dir != "." && slices.ContainsFunc(entries, marksForeignDir) {
		return
	}

	for _, entry := range entries {
		name := path.Join(dir, entry.Name())
		switch {
		case isIgnored(entry.Name()):
		case entry.IsDir():
			w.scanDir(name, files)
		case w.cfg.Match(name):
			files.add(filepath.Join(w.cfg.Dir, name))
		}
	}
}

// marksForeignDir says that the entry's folder is a virtual environment, a cache, or the data directory of a node.
func marksForeignDir(entry fs.DirEntry) bool {
	return slices.Contains([]string{"pyvenv.cfg", "conda-meta", "CACHEDIR.TAG", "belfry.json"}, entry.Name())
}

func isIgnored(name string) bool {
	return strings.HasPrefix(name, ".") || strings.HasSuffix(name, "~") ||
		slices.Contains([]string{"__pycache__", "node_modules", "site-packages"}, name)
}

// snapshot has the watched files by their paths.
type snapshot map[string]fs.FileInfo

func (s snapshot) add(file string) {
	info, err := os.Stat(file)
	if err == nil && info.Mode().IsRegular() {
		s[file] = info
	}
}

func (s snapshot) changedSince(before snapshot) (changed []string) {
	for file, now := range s {
		old := before[file]
		if old == nil || old.Size() != now.Size() || !old.ModTime().Equal(now.ModTime()) || !os.SameFile(old, now) {
			changed = append(changed, file)
		}
	}
	for file := range before {
		if s[file] == nil {
			changed = append(changed, file)
		}
	}

	slices.Sort(changed)
	return changed
}
