package reconcile

import (
	"cmp"
	"encoding/json/jsontext"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// candidatesMax is how many items with one value a row is compared with. A value that more of them share says little.
const candidatesMax = 50

// traits are the values by which a corrected row resembles its item, by their fields.
type traits map[string]string

type trait struct{ field, value string }

func newTraits(due eventlog.Time, name string, data jsontext.Value) traits {
	all := traits(argumentsOf(data))
	if due != 0 {
		all[dueField] = due.String()
	}
	if name != "" {
		all["name"] = name
	}
	return all
}

func traitsOfItem(item *api.Item) traits {
	all := newTraits(item.RunDateTime, item.Name, item.Data)
	maps.DeleteFunc(all, func(_, value string) bool { return isMasked(item, value) })
	return all
}

func traitsOfRow(row *Row) traits {
	all := newTraits(row.content.due, row.content.Name, row.content.Data)
	if !row.content.hasOwnName() {
		delete(all, "name")
	}
	return all
}

// settings returns the arguments that all rows share, such as the language. They would make any two rows alike.
func (m *matcher) settings() traits {
	const rowsMin = 3 // fewer rows may share a value by chance

	shared := argumentsOf(m.rows[0].content.Data)
	if len(m.rows) < rowsMin {
		maps.DeleteFunc(shared, func(field, _ string) bool { return !m.file.HasOneValue(field) })
	}

	for n := 1; n < len(m.rows) && len(shared) > 0; n++ {
		other := argumentsOf(m.rows[n].content.Data)
		maps.DeleteFunc(shared, func(field, value string) bool { return other[field] != value })
	}
	return shared
}

// likeness counts the fields that both a row and an item have.
type likeness struct {
	equal, different int
	hasEqualDue      bool
}

func (t traits) compare(other, settings traits) (l likeness) {
	for field, value := range t {
		switch otherValue, has := other[field]; {
		case !has, value == otherValue && value == settings[field]:
		case value == otherValue:
			l.equal++
			l.hasEqualDue = l.hasEqualDue || field == dueField
		default:
			l.different++
		}
	}
	return l
}

// candidates are the items that new rows may be corrections of.
type candidates struct {
	traits  map[*api.Item]traits
	sharing map[trait][]*api.Item
	inBatch map[string]int
	rows    int // that are new
}

func (c candidates) add(item *api.Item) {
	c.inBatch[item.Batch]++

	c.traits[item] = traitsOfItem(item)
	for field, value := range c.traits[item] {
		c.sharing[trait{field, value}] = append(c.sharing[trait{field, value}], item)
	}
}

// findSimilar finds the item that each new row may be a correction of. That is a guess, so it only raises a question.
func (m *matcher) findSimilar(rows []*Row, neighbours []*api.Item) {
	rows = slices.DeleteFunc(slices.Clone(rows), func(row *Row) bool { return row.Stored != nil || row.Refusal != nil })
	if len(rows) == 0 {
		return
	}

	others := candidates{traits: map[*api.Item]traits{}, sharing: map[trait][]*api.Item{}, inBatch: map[string]int{}, rows: len(rows)}

	for _, item := range neighbours {
		if m.mayBeCorrected(item) {
			others.add(item)
		}
	}

	type pair struct {
		row   *Row
		item  *api.Item
		equal int
	}
	var pairs []pair

	for _, row := range rows {
		if item, equal := m.mostSimilar(row, others); item != nil {
			pairs = append(pairs, pair{row, item, equal})
		}
	}

	slices.SortStableFunc(pairs, func(a, b pair) int { return cmp.Compare(b.equal, a.equal) })
	for _, p := range pairs {
		if others.traits[p.item] != nil {
			m.similar[p.row] = p.item
			delete(others.traits, p.item)
		}
	}
}

// mostSimilar returns nil unless one item has more in common with the row than all others.
func (m *matcher) mostSimilar(row *Row, others candidates) (best *api.Item, equal int) {
	if len(others.traits) == 0 {
		return nil, 0
	}

	own := traitsOfRow(row)
	isTied := false
	for field, value := range own {
		items := others.sharing[trait{field, value}]
		if len(items) > candidatesMax {
			continue
		}

		for _, item := range items {
			l := own.compare(others.traits[item], m.shared())
			if item == best || l.equal == 0 || !m.resembles(row, item, l, others) {
				continue
			}

			switch order := cmp.Or(cmp.Compare(l.equal, equal), cmp.Compare(rankOf(best), rankOf(item))); {
			case order > 0:
				best = item
				equal = l.equal
				isTied = false
			case order == 0 && l.different > 0: // any of several equal items will do
				isTied = true
			}
		}
	}

	if isTied {
		return nil, 0
	}
	return best, equal
}

// mayBeCorrected is false for the items that a new row cannot double: those of its list that are canceled or left out, and
// those of another list beside an established one, such as a second reminder for the same people.
func (m *matcher) mayBeCorrected(item *api.Item) bool {
	isCanceled := m.isInOwnList(item) && (item.Status == api.Canceled || m.cancelsMissing && isWaiting(item))
	isOfOtherList := m.isInOtherList(item) && len(m.versions) > 0
	return !m.taken[item] && !m.skipped[item] && !isCanceled && !isOfOtherList
}

func (m *matcher) resembles(row *Row, item *api.Item, l likeness, others candidates) bool {
	hasOnlyDue := l.hasEqualDue && l.equal == 1 && l.different > 0

	switch {
	case row.content.Key != "" && item.Key != "" && row.content.Key != item.Key:
		return false
	case hasBegun(item) && !l.hasEqualDue: // people return, and get another reminder
		return false
	case item.Status == api.Canceled && hasOnlyDue: // another person has got its time
		return false
	case m.batches[item.Batch]: // it came with other rows of this sheet
		return true
	case hasOnlyDue && !m.isInOwnList(item): // a large batch is another sheet, which may well have the same times
		return item.Batch != "" && l.different == 1 && (hasBegun(item) || others.inBatch[item.Batch] <= others.rows)
	}
	return l.equal >= l.different
}

// question returns Plan.Question.
func (m *matcher) question() *Question {
	q := Question{Similar: len(m.similar)}
	isAnonymous := false

	for n := range m.rows {
		row := &m.rows[n]

		switch {
		case row.Stored != nil:
			q.Known++
		case row.Refusal == nil && row.State != Superseded:
			q.New++
			isAnonymous = isAnonymous || row.Identity == "" && row.content.Key == "" && row.DerivedID
		}

		item := m.similar[row]
		q.IsOfEarlierImport = q.IsOfEarlierImport || item != nil && !m.isInOwnList(item)

		if item != nil && q.Line == 0 {
			q.Line = row.Line
			q.Changes = differences(item, row.content, m.file.Sets)
		}
	}

	if q.Similar > 0 || isAnonymous && q.Known > 0 {
		return &q
	}
	return nil
}

func (m *matcher) acceptSimilar() {
	for row, item := range m.similar {
		m.take(row, item)
	}
}
