package projection

const (
	// After each readAheadEvery single reads, a readAhead reads readAheadRows in one scan. Both take about equally long, so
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
	if a.from != "" && id >= a.from[len(a.prefix):] {
		return a.rows[id]
	}

	a.misses++
	if a.misses%readAheadEvery == 0 && len(a.rows) < readAheadMax {
		a.scan(from)
	}

	value, err := from.Get([]byte(a.prefix + id))
	check(err)
	return value
}

func (a *readAhead) scan(from Reader) {
	if a.from == "" {
		a.from = after(a.prefix)
		a.rows = map[string][]byte{}
	}

	left := readAheadRows
	for key, value := range scanBackward(from, a.prefix, a.from) {
		a.rows[string(key[len(a.prefix):])] = append([]byte{}, value...)

		left--
		if left == 0 {
			a.from = string(key)
			return
		}
	}
	a.from = a.prefix
}
