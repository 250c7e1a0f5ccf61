package projection

import (
	"bytes"
	"sort"
	"strings"
)

const (
	// readAheadAfter is how many reads come before the first scan. A page, or a chunk of reruns, needs no more.
	readAheadAfter = 256
	// Each readAheadEvery further ones allow a scan of readAheadRows. As single reads they would take about as long, so a
	// query that needs few of those rows takes at most twice its time.
	readAheadEvery = 32
	readAheadRows  = 512
	// readAheadMax bounds the rows of a readAhead, at about 200 bytes each.
	readAheadMax = 200_000
)

// readAhead reads single rows of one kind from a snapshot. A scan takes a tenth of the time for each row, so a query that
// asks for many gets them from memory. It scans from the last key down, where generated ids have the newest rows.
type readAhead struct {
	prefix  string
	reads   int
	singles map[string][]byte
	parts   []scannedPart // in the order of the scans
}

// scannedPart has the rows of one scan in one piece of memory, which the garbage collector need not search.
type scannedPart struct {
	from []byte // the lowest id that it covers; empty if it has reached the first row
	text []byte
	rows []scannedRow // the highest id first
}

// scannedRow has the places of a row in scannedPart.text.
type scannedRow struct{ id, value, end int }

// get returns nil for an unknown id. The value is read-only.
func (a *readAhead) get(from Reader, id string) []byte {
	a.reads++

	for !a.covers(id) && a.mayScan() {
		a.scan(from)
	}
	if a.covers(id) {
		return a.find([]byte(id))
	}

	value, isKnown := a.singles[id]
	if isKnown {
		return value
	}

	value, err := from.Get([]byte(a.prefix + id))
	check(err)

	if a.singles == nil {
		a.singles = map[string][]byte{}
	}
	if a.hasRoom() {
		a.singles[strings.Clone(id)] = value // the id may share its memory with a whole entry
	}
	return value
}

func (a *readAhead) covers(id string) bool {
	return len(a.parts) > 0 && id >= string(a.parts[len(a.parts)-1].from)
}

func (a *readAhead) hasRoom() bool { return len(a.singles)+len(a.parts)*readAheadRows < readAheadMax }

func (a *readAhead) mayScan() bool {
	return a.hasRoom() && len(a.parts) < (a.reads-readAheadAfter)/readAheadEvery
}

// find takes an id that the scans cover.
func (a *readAhead) find(id []byte) []byte {
	n := sort.Search(len(a.parts), func(n int) bool { return bytes.Compare(a.parts[n].from, id) <= 0 })
	part := &a.parts[n]

	n, isFound := sort.Find(len(part.rows), func(n int) int { return bytes.Compare(part.text[part.rows[n].id:part.rows[n].value], id) })
	if !isFound {
		return nil
	}

	row := part.rows[n]
	return part.text[row.value:row.end:row.end]
}

func (a *readAhead) scan(from Reader) {
	to := after(a.prefix)
	part := scannedPart{rows: make([]scannedRow, 0, readAheadRows)}

	if len(a.parts) > 0 {
		last := &a.parts[len(a.parts)-1]
		to = a.prefix + string(last.from)
		part.text = make([]byte, 0, len(last.text)+len(last.text)/8) // most rows have about one size
	}

	for key, value := range scanBackward(from, a.prefix, to) {
		id := key[len(a.prefix):]
		at := len(part.text)

		part.text = append(append(part.text, id...), value...)
		part.rows = append(part.rows, scannedRow{id: at, value: at + len(id), end: len(part.text)})

		if len(part.rows) == readAheadRows {
			part.from = bytes.Clone(id)
			break
		}
	}

	a.parts = append(a.parts, part)
}
