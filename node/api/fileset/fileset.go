// Package fileset converts the files of a function from and to JSON, and caches the last results.
//
// The functions of a project often include the same files, and each request needs them in several forms. Comparing
// files is about a hundred times faster than encoding them. No result depends on the cache.
package fileset

import (
	"crypto/sha256"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"slices"
	"strings"
	"sync"
	"unicode"
)

const (
	// cachedMax is twice the number of requests that belfry apply sends at once.
	cachedMax = 16
	// cachedBytesMax bounds the JSON of a cached set. No function has larger files.
	cachedBytesMax = 1 << 20
)

// Set is the files of a function. Callers share it, so it is never changed.
type Set struct {
	Texts map[string]string // by path
	JSON  string            // in the form of Sorted
	Sum   [sha256.Size]byte // of JSON
}

// Of returns the set with these texts.
func Of(texts map[string]string) *Set {
	if s := recent.find(func(s *Set) bool { return maps.Equal(s.Texts, texts) }); s != nil {
		return s
	}

	raw, err := json.Marshal(texts, json.Deterministic(true))
	if err != nil { // such JSON stands for other texts, so Parse must not find it
		raw, _ = json.Marshal(texts, json.Deterministic(true), jsontext.AllowInvalidUTF8(true))
	}
	if !hasASCIIPaths(texts) { // Marshal orders keys as UTF-8, and Sorted as UTF-16
		raw = Sorted(raw)
	}
	s := &Set{Texts: maps.Clone(texts), JSON: string(raw), Sum: sha256.Sum256(raw)}

	if err == nil && len(texts) > 0 && len(raw) <= cachedBytesMax {
		recent.add(s)
	}
	return s
}

func hasASCIIPaths(texts map[string]string) bool {
	for path := range texts {
		if strings.ContainsFunc(path, func(r rune) bool { return r > unicode.MaxASCII }) {
			return false
		}
	}
	return true
}

// Cached returns the cached set that has exactly this JSON, or nil.
func Cached(raw jsontext.Value) *Set {
	if len(raw) == 0 { // most requests have no files, and need not take the lock
		return nil
	}
	return recent.find(func(s *Set) bool { return s.JSON == string(raw) })
}

// Parse returns the set in a JSON object of strings. It returns nil for any other value.
func Parse(raw jsontext.Value) *Set {
	if raw.Kind() != jsontext.KindBeginObject {
		return nil
	}
	if s := Cached(raw); s != nil {
		return s
	}

	var given map[string]*string
	if json.Unmarshal(raw, &given) != nil {
		return nil
	}
	texts := make(map[string]string, len(given))
	for path, text := range given {
		if text == nil {
			return nil
		}
		texts[path] = *text
	}
	return Of(texts)
}

// Sorted returns a copy of JSON without white space, and with the keys of objects in order. Invalid JSON stays as it is.
func Sorted(value []byte) []byte {
	rest, files := Cut(value)
	sorted := jsontext.Value(rest).Clone()
	if sorted.Format(jsontext.ReorderRawObjects(true)) != nil {
		return slices.Clone(value)
	}
	return files.Paste(sorted)
}

// recent belongs to the process, as commands and records have no owner that could hold it.
var recent cache

type cache struct {
	mu   sync.Mutex
	sets []*Set // the newest first
}

func (c *cache) find(matches func(*Set) bool) *Set {
	c.mu.Lock()
	defer c.mu.Unlock()

	if n := slices.IndexFunc(c.sets, matches); n >= 0 {
		return c.sets[n]
	}
	return nil
}

func (c *cache) add(s *Set) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.sets = slices.Insert(c.sets[:min(len(c.sets), cachedMax-1)], 0, s)
}
