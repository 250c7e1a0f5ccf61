package sheet

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// rowOf makes an item of a line. A malformed line gets no item.
func (r *importer) rowOf(m mapping, from sheetRow) Row {
	row := Row{Line: from.line}
	if err := m.checkWidth(from, r.in.Exact); err != nil {
		row.refuse(err)
		return row
	}

	m.takeExamples(from)

	cells := m.cellsOf(from, &row)
	r.in.addDefaults(cells)

	for _, field := range slices.Sorted(maps.Keys(cells)) {
		r.forms.observe(field, cells[field], from.line)
		row.keepFormer(field, cells[field])

		if key, isData := strings.CutPrefix(field, dataColumn); isData {
			row.cells = append(row.cells, argument{key, cells[field]})
		}
	}

	row.cells = slices.Clone(row.cells) // it stays in memory, so it drops its spare room
	row.due = cells[dueField]

	item, err := itemOf(cells)
	row.Item = item
	row.refuse(err)
	return row
}

func (m mapping) checkWidth(from sheetRow, exact bool) error {
	for n, c := range from.cells {
		isUnnamed := n >= len(m.columns) || exact && m.columns[n].Field == ""

		switch {
		case c.text == "" || !isUnnamed:
		case exact:
			return api.Errorf(api.Invalid, "", "column %d has the value %q and no name: name the column in the first line", n+1, c.text)
		case !from.hasOwnCells:
			return api.Errorf(api.Invalid, "", "the row has more cells than the header: name each column, and put values with a separator in quotes")
		}
	}
	return nil
}

// countUsedCells counts the values of a row that its item gets.
func (m mapping) countUsedCells(from sheetRow) (own, merged int) {
	for n, column := range m.columns {
		switch c := from.at(n); {
		case c.text == "", column.Field == "" && !column.InValue:
		case c.isMerged:
			merged++
		default:
			own++
		}
	}
	return own, merged
}

func (m mapping) takeExamples(from sheetRow) {
	for n := range m.columns {
		if c := from.at(n); m.columns[n].Example == "" && c.text != "" {
			m.columns[n].Example = fmt.Sprintf("%.60s", c.shown())
		}
	}
}

// cellsOf returns the cells that are not empty, by the field that they set.
func (m mapping) cellsOf(from sheetRow, row *Row) map[string]cell {
	cells := map[string]cell{}
	var due []cell

	for n, column := range m.columns {
		switch c := from.at(n); {
		case column.Field == "":
		case column.Field == dueField:
			due = append(due, c)
		case c.text != "":
			cells[column.Field] = c
			row.refuse(checkFaults(c))
		}
	}

	if !isBlank(due) {
		joined, err := joinDue(due)
		cells[dueField] = joined
		row.refuse(cmp.Or(checkFaults(due...), err))
	}

	for _, field := range slices.Sorted(maps.Keys(m.values)) {
		if _, has := cells[field]; has {
			continue
		}

		value, used := m.values[field].fill(from)
		if value.text != "" {
			cells[field] = value
		}

		row.refuse(checkFaults(used...))
		if field == "key" && slices.ContainsFunc(used, func(c cell) bool { return c.text == "" }) { // such rows would share a key
			row.refuse(api.Errorf(api.Invalid, "key", "a cell of the key is empty: fill it in"))
		}
	}
	return cells
}

func checkFaults(cells ...cell) error {
	if n := slices.IndexFunc(cells, func(c cell) bool { return c.fault != "" }); n >= 0 {
		return api.Errorf(api.Invalid, "", "%s", cells[n].fault)
	}
	return nil
}

func (in Import) addDefaults(cells map[string]cell) {
	set := func(field, text string) {
		text = strings.TrimSpace(text)
		if text != "" && cells[field].text == "" {
			cells[field] = cell{text: text}
		}
	}

	set("name", in.Name)

	if cells[kindFunction].text == "" && cells[kindAutomation].text == "" {
		set(kindFunction, in.Function)
		set(kindAutomation, in.Automation)
	}
}
