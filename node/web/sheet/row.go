package sheet

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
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

	cells := m.appendCells(r.spareCells[:0], from, &row)
	r.in.addDefaults(&cells)
	r.spareCells = cells

	for _, c := range cells {
		row.keepFormer(c.field, c.cell)
	}

	item, err := itemOf(cells)
	row.Item = item
	row.refuse(err)

	row.due = cells.get(dueField)

	arguments := slices.DeleteFunc(cells, func(c fieldCell) bool { return !isArgument(c.field) })
	row.cells = slices.Clone(arguments)
	return row
}

// fieldCells are the cells of a row, in the order of the fields that they set.
type fieldCells []fieldCell

type fieldCell struct {
	field string
	cell
}

// key returns the name of an argument.
func (c fieldCell) key() string { return strings.TrimPrefix(c.field, dataColumn) }

func (cells fieldCells) find(field string) (int, bool) {
	n := sort.Search(len(cells), func(n int) bool { return cells[n].field >= field })
	return n, n < len(cells) && cells[n].field == field
}

// get returns an empty cell for a field that has none.
func (cells fieldCells) get(field string) cell {
	if n, has := cells.find(field); has {
		return cells[n].cell
	}
	return cell{}
}

func (cells *fieldCells) set(field string, c cell) {
	n, has := cells.find(field)
	if has {
		(*cells)[n].cell = c
		return
	}
	*cells = slices.Insert(*cells, n, fieldCell{field, c})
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

// appendCells adds the cells that set a field and are not empty.
func (m mapping) appendCells(cells fieldCells, from sheetRow, row *Row) fieldCells {
	var due []cell

	for n, column := range m.columns {
		switch c := from.at(n); {
		case column.Field == "":
		case column.Field == dueField:
			due = append(due, c)
		case c.text != "":
			row.refuse(checkFaults(c))
		}
	}

	for _, n := range m.byField {
		if c := from.at(n); c.text != "" {
			cells.set(m.columns[n].Field, c)
		}
	}

	if !isBlank(due) {
		joined, err := joinDue(due)
		cells.set(dueField, joined)
		row.refuse(cmp.Or(checkFaults(due...), err))
	}

	for _, field := range m.valueFields {
		if _, has := cells.find(field); has {
			continue
		}

		value, used := m.values[field].fill(from)
		if value.text != "" {
			cells.set(field, value)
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

func (in Import) addDefaults(cells *fieldCells) {
	set := func(field, text string) {
		text = strings.TrimSpace(text)
		if text != "" && cells.get(field).text == "" {
			cells.set(field, cell{text: text})
		}
	}

	set("name", in.Name)

	if cells.get(kindFunction).text == "" && cells.get(kindAutomation).text == "" {
		set(kindFunction, in.Function)
		set(kindAutomation, in.Automation)
	}
}
