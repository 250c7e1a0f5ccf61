package sheet

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/rowid"
)

// Skip leaves out the rows that show a value in a column, in any case. An empty value stands for an empty cell.
type Skip struct {
	Column string `json:"column"` // its name, or its number from 1
	Value  string `json:"value"`
}

// list leaves rows out, and gives the others their identity.
type list struct {
	prefix   string // of the ids; "" if the rows have no identity
	identity []int  // columns, in the order of their names, so that moving one changes nothing
	skips    map[int][]string
	columns  []Column

	first map[string]int // the index of the first row with each identity
	// seen has the hashes of each column's values. It is nil once the column has an empty cell, a date or a value twice.
	seen []map[uint64]bool
	seed maphash.Seed
}

func newList(in Import, m mapping) (*list, error) {
	l := &list{skips: map[int][]string{}, columns: m.columns, first: map[string]int{}, seed: maphash.MakeSeed()}

	for _, skip := range in.Skip {
		n, err := findColumn("skip", skip.Column, m.columns)
		if err != nil {
			return nil, err
		}

		l.skips[n] = append(l.skips[n], foldedHead(skip.Value))
		m.columns[n].Selects = true
	}

	for _, name := range in.Identity {
		n, err := findColumn("identity", name, m.columns)
		if err != nil {
			return nil, err
		}

		l.identity = append(l.identity, n)
		m.columns[n].Selects = true
	}

	slices.SortFunc(l.identity, func(a, b int) int {
		return cmp.Or(cmp.Compare(foldedHead(m.columns[a].Head), foldedHead(m.columns[b].Head)), cmp.Compare(a, b))
	})
	l.identity = slices.Compact(l.identity)

	if in.List != "" && m.sets("id") {
		return nil, api.Errorf(api.Invalid, "list", "the sheet sets the ids of its items, and a list gives them its own: leave one out")
	}
	if in.List != "" {
		l.prefix = rowid.OfList(in.List)
	}

	l.seen = make([]map[uint64]bool, len(m.columns))
	for n, c := range m.columns {
		if slices.Contains([]string{"", "id", "name", "key"}, c.Field) || isArgument(c.Field) {
			l.seen[n] = map[uint64]bool{}
		}
	}
	return l, nil
}

func (l *list) leavesOut(from sheetRow) bool {
	for n, values := range l.skips {
		if c := from.at(n); slices.Contains(values, foldedHead(c.shown())) || slices.Contains(values, foldedHead(c.text)) {
			return true
		}
	}
	return false
}

// identify sets the identity of the last row. It refuses both rows with one identity, since it cannot tell which of them
// an item stands for.
func (l *list) identify(rows []Row, from sheetRow) {
	row := &rows[len(rows)-1]
	l.observe(from)

	for n := range l.skips {
		row.refuse(checkFaults(from.at(n))) // it may stand for a value that leaves the row out
	}

	if l.prefix == "" || row.Item == nil {
		return
	}

	var named []string
	for _, n := range l.identity {
		c := from.at(n)
		if err := checkFaults(c); err != nil {
			row.refuse(err)
			return
		}

		named = append(named, fmt.Sprintf("%s %.60q", l.columnName(n), c.untyped()))
	}

	row.Identity = l.identityOf(from)
	if row.Identity == "" {
		row.Refusal = api.Errorf(api.Invalid, "identity", "the row has no %s, which identifies it: fill it in, or leave such rows out", l.columnName(l.identity[0]))
		return
	}

	earlier, isRepeated := l.first[row.Identity]
	if !isRepeated {
		l.first[row.Identity] = len(rows) - 1
		return
	}

	const repeated = "line %d has %s too: give each row its own, or let more columns identify a row"
	row.Refusal = api.Errorf(api.Invalid, "identity", repeated, rows[earlier].Line, strings.Join(named, " and "))
	rows[earlier].Refusal = api.Errorf(api.Invalid, "identity", repeated, row.Line, strings.Join(named, " and "))
}

// identityOf is "" without a list, and if all identifying cells are empty.
func (l *list) identityOf(from sheetRow) string {
	var cells []string
	for _, n := range l.identity {
		cells = append(cells, from.at(n).untyped())
	}

	if strings.Join(cells, "") == "" {
		return ""
	}
	return rowid.OfRow(l.prefix, cells)
}

// columnName returns the name by which findColumn finds a column.
func (l *list) columnName(n int) string {
	if found, err := findColumn("", l.columns[n].Head, l.columns); err == nil && found == n {
		return l.columns[n].Head
	}
	return fmt.Sprint(n + 1)
}

func (l *list) observe(from sheetRow) {
	for n, seen := range l.seen {
		if seen == nil {
			continue
		}

		c := from.at(n)
		hash := maphash.String(l.seed, c.untyped())
		isTime := len(seen) == 0 && (hasDate(c.text) || c.isClock)

		if c.text == "" || seen[hash] || isTime {
			l.seen[n] = nil
		} else {
			seen[hash] = true
		}
	}
}

// idHead matches the names of columns such as ID, Patient no. and Rechnungsnummer.
var idHead = regexp.MustCompile(`(?i:(^|[^\pL])(id|no|nr|ref|reference|key|code)|number|nummer|#)\.?$|\p{Ll}I[dD]$`)

// uniqueColumn returns File.UniqueColumn. People correct names and addresses, so it prefers an id.
func (l *list) uniqueColumn() string {
	best := -1
	for n, seen := range l.seen {
		switch {
		case len(seen) == 0:
		case idHead.MatchString(l.columns[n].Head):
			return l.columnName(n)
		case best < 0:
			best = n
		}
	}

	if best < 0 {
		return ""
	}
	return l.columnName(best)
}
