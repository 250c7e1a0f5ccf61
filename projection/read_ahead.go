package projection

import (
	"cmp"
	"strings"
)

const (
	// readAheadAfter is how many single reads come before the first scan. A page, or a chunk of reruns, needs no more.
	readAheadAfter = 256
	// After each readAheadEvery further ones, a readAhead reads readAheadRows in one scan. Both take about equally long, so
	// a query that needs few of those rows takes at most twice its time.
	readAheadEvery = 32
	readAheadRows  = 512
	// readAheadMax bounds the rows of a readAhead, at about 250 bytes each.
	readAheadMax = 200_000
)

// readAhead reads single rows of one kind from a snapshot. A scan takes a tenth of the time for each row, so a query that
// asks for many gets them from memory. It scans from the last key down, where generated ids have the newest rows.
type readAhead struct {
	prefix string
	from   string // the first key that the scan has covered; "" before it
	rows   map[string][]byte
	misses int
}

// get returns nil for an unknown id. The value is read-only.
func (a *readAhead) get(from Reader, id string) []byte {
	value, isKnown := a.rows[id]
	if isKnown || a.from != "" && id >= a.from[len(a.prefix):] {
		return value
	}

	value, err := from.Get([]byte(a.prefix + id))
	check(err)
	if len(a.rows) >= readAheadMax {
		return value
	}

	if a.rows == nil {
		a.rows = map[string][]byte{}
	}
	a.rows[strings.Clone(id)] = value // the id may share its memory with a whole entry

	a.misses++
	if a.misses > readAheadAfter && a.misses%readAheadEvery == 0 {
		a.scan(from)
	}
	return value
}

func (a *readAhead) scan(from Reader) {
	left := readAheadRows
	for key, value := range scanBackward(from, a.prefix, cmp.Or(a.from, after(a.prefix))) {
		a.rows[string(key[len(a.prefix):])] = append([]byte{}, value...)

		left--
		if left == 0 {
			a.from = string(key)
			return
		}
	}
	a.from = a.prefix
}
