package web

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"net/http"
	"path"
	"strings"
	"time"
)

// dist is the page as it was built.
//
//go:embed dist
var dist embed.FS

const (
	index = "index.html"
	// chunksDir holds the scripts whose names contain a hash of their content.
	chunksDir = "chunks"
	// compressMin is the size from which a file is worth compressing, in bytes.
	compressMin = 1 << 10
)

// file is a file of the page.
type file struct {
	plain, gzip []byte // gzip is nil if it saves nothing
	tag         string // of plain, for ETag
}

// loadPage reads the files of the page, by path.
func loadPage() map[string]file {
	files := map[string]file{}
	root, _ := fs.Sub(dist, "dist") // the path is valid
	_ = fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		plain, err := fs.ReadFile(root, name)
		files[name] = file{plain, compress(plain), fmt.Sprintf("%x", sha256.Sum256(plain))[:16]}
		return err // embedded files can be read
	})
	return files
}

func compress(plain []byte) []byte {
	if len(plain) < compressMin {
		return nil
	}
	var b bytes.Buffer
	z, _ := gzip.NewWriterLevel(&b, gzip.BestCompression) // the level is valid
	_, _ = z.Write(plain)                                 // a buffer takes everything
	_ = z.Close()
	if b.Len() >= len(plain) {
		return nil
	}
	return b.Bytes()
}

// page serves the files of the page. All other paths are the page's own, so they get its index.
func (s *Server) page(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		w.Header().Set("Allow", "GET, HEAD")
		say(w, http.StatusMethodNotAllowed, "this path belongs to the web UI: use GET")
		return
	}
	name := strings.TrimPrefix(path.Clean(r.URL.Path), "/")
	if !isFilePath(name) {
		name = index
	}
	f, ok := s.files()[name]
	if !ok {
		w.Header().Set("Cache-Control", "no-store") // during a rolling upgrade, the next node may have the file
		say(w, http.StatusNotFound, "there is no such file")
		return
	}
	h, body := w.Header(), f.plain
	h.Set("Cache-Control", cacheControl(name))
	h.Set("Vary", "Accept-Encoding")
	h.Set("ETag", `"`+f.tag+`"`)
	if f.gzip != nil && strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		body = f.gzip
		h.Set("Content-Encoding", "gzip")
		h.Set("ETag", `"`+f.tag+`-gzip"`)
	}
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(body))
}

// isFilePath is false for a path such as functions/shop.tasks.pay, whose dots belong to a name.
func isFilePath(name string) bool {
	dir := path.Dir(name)
	return path.Ext(name) != "" && (dir == "." || dir == chunksDir)
}

// cacheControl lets browsers keep chunks. The web UI relies on that: it downloads a chunk with retries, then imports it from the cache.
func cacheControl(name string) string {
	if path.Dir(name) == chunksDir {
		return "max-age=31536000, immutable"
	}

	return "no-cache"
}
