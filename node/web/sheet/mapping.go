package sheet

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// Column is a column of a sheet, and what it sets.
type Column struct {
	Head    string `json:"head"`
	Example string `json:"example"` // its first value
	// Field is a field of an item, data.KEY for an argument, or "" if the column sets none.
	Field   string `json:"field"`
	InValue bool   `json:"in_value,omitzero"` // one of Import.Values has its cell
	Selects bool   `json:"-"`                 // it identifies rows, or leaves some out
}

// mapping says where the fields of an item come from.
type mapping struct {
	columns []Column
	values  map[string]pattern
	byField []int // see orderByField
	// valueFields are the keys of values, in their order.
	valueFields []string
}

// orderByField returns the columns that set another field than the due time, in the order of fieldCells.
func (m mapping) orderByField() (columns []int) {
	for n, c := range m.columns {
		if c.Field != "" && c.Field != dueField {
			columns = append(columns, n)
		}
	}

	slices.SortStableFunc(columns, func(a, b int) int { return cmp.Compare(m.columns[a].Field, m.columns[b].Field) })
	return columns
}

func (m mapping) sets(field string) bool {
	return m.values[field] != nil || m.count(field) > 0
}

// count returns how many columns set a field.
func (m mapping) count(field string) (n int) {
	for _, c := range m.columns {
		if c.Field == field {
			n++
		}
	}
	return n
}

// mapColumns gives each column the field that the user has chosen, or else one that fits its name.
func (r *importer) mapColumns(header sheetRow) (mapping, error) {
	m := mapping{columns: make([]Column, len(header.cells))}
	r.file.Columns = m.columns

	for n, head := range header.cells {
		if !r.in.NoHeader {
			m.columns[n].Head = head.text
		}
	}

	if r.in.Exact {
		fields, err := exactFields(header)
		for n, field := range fields {
			m.columns[n].Field = field
		}
		return m, err
	}

	chosen, err := r.in.chosenFields(m.columns)
	if err != nil {
		return m, err
	}

	m.values, err = patternsOf(r.in.Values, m.columns)
	if err != nil {
		return m, err
	}

	runs, err := r.targets.of(targetOf(r.in.Function, r.in.Automation))
	if err != nil {
		return m, err
	}

	m.assign(chosen, runs.fields, r.in.List != "")
	r.shareDue(m, runs.fields)

	r.file.Unset = m.unset(runs)
	r.file.Unknown = m.unknown(runs)
	return m, m.checkHeader(header)
}

// chosenFields returns the user's choices by the index of their column.
func (in Import) chosenFields(columns []Column) (map[int]string, error) {
	chosen := map[int]string{}
	for n := range columns {
		if field, isChosen := in.Columns[n]; isChosen {
			chosen[n] = field
		}
	}

	for _, name := range slices.Sorted(maps.Keys(in.ColumnsByName)) {
		n, err := findColumn("columns", name, columns)
		if err != nil {
			return nil, err
		}
		if _, twice := chosen[n]; twice {
			return nil, api.Errorf(api.Invalid, "columns", "the column %.60q is named twice: leave one out", name)
		}
		chosen[n] = in.ColumnsByName[name]
	}

	count := map[string]int{}
	for n := range columns {
		field := chosen[n]
		count[field]++

		switch err := checkField("columns", field); {
		case field == "":
		case err != nil:
			return nil, err
		case field == dueField && count[field] > 2:
			return nil, api.Errorf(api.Invalid, "columns", "three columns set the due time: choose one with the date, and one with the time of day")
		case field != dueField && count[field] > 1:
			return nil, api.Errorf(api.Invalid, "columns", "two columns set %.60s: leave one out", field)
		}
	}
	return chosen, nil
}

// findColumn takes the name of a column, in any case, or its number. choice is the field of the Import that names it.
func findColumn(choice, name string, columns []Column) (int, error) {
	name = strings.TrimSpace(name)
	for _, form := range []func(string) string{strings.TrimSpace, foldedHead} {
		isNamed := func(c Column) bool { return c.Head != "" && form(c.Head) == form(name) }

		n := slices.IndexFunc(columns, isNamed)
		if n >= 0 && slices.ContainsFunc(columns[n+1:], isNamed) {
			return 0, api.Errorf(api.Invalid, choice, "two columns are named %.60q: use the number of one, such as %d", name, n+1)
		}
		if n >= 0 {
			return n, nil
		}
	}

	if number, err := strconv.Atoi(name); err == nil && number >= 1 && number <= len(columns) {
		return number - 1, nil
	}

	var heads []string
	for n, c := range columns {
		heads = append(heads, strconv.Quote(cmp.Or(c.Head, strconv.Itoa(n+1))))
	}
	return 0, api.Errorf(api.Invalid, choice, "there is no column %.60q: the header line has %s", name, strings.Join(heads, ", "))
}

// foldedHead ignores the case, and the line breaks in a cell.
func foldedHead(head string) string { return strings.ToLower(strings.Join(strings.Fields(head), " ")) }

// assign proposes no field that a choice or a value sets. In a list, a column ID is never that of the items.
func (m mapping) assign(chosen map[int]string, parameters []api.Parameter, isList bool) {
	for n, field := range chosen {
		m.columns[n].Field = field
	}

	namesFields := slices.ContainsFunc(m.columns, func(c Column) bool { return fieldName(c.Head) == dueField || fieldName(c.Head) == "after" })
	for n, c := range m.columns {
		_, isChosen := chosen[n]
		namesField := namesFields && (!isList || fieldName(c.Head) != "id")

		if proposal := propose(c.Head, namesField, parameters); !isChosen && !m.sets(proposal) {
			m.columns[n].Field = proposal
		}
	}

	for _, n := range m.proposeDue(chosen) {
		m.columns[n].Field = dueField
	}
}

// shareDue lets a column of the due time also set a required parameter of its name. An optional one only gets a note, since
// it would give the rows that 0.6.0 has imported other ids.
func (r *importer) shareDue(m mapping, parameters []api.Parameter) {
	for n, c := range m.columns {
		for _, p := range parameters {
			field := dataColumn + p.Name

			switch {
			case c.Field != dueField || lettersOf(p.Name) != lettersOf(c.Head) || m.sets(field):
			case p.Required:
				m.values[field] = pattern{{column: n}, {column: -1}}
				r.note("the column %q also sets the argument %s", c.Head, p.Name)
			default:
				r.note("the column %q sets only the due time: to pass it on too, give %s the value {{ %[1]s }}", c.Head, field)
			}
		}
	}
}

// proposeDue returns the columns of a date and its time of day. A lone Date is no proposal: it may be that of an invoice.
func (m mapping) proposeDue(chosen map[int]string) []int {
	find := func(name string) int {
		n := slices.IndexFunc(m.columns, func(c Column) bool { return lettersOf(c.Head) == name })
		if _, isChosen := chosen[n]; isChosen {
			return -1
		}
		return n
	}

	switch {
	case m.sets(dueField), m.sets("after"):
		return nil
	case find("duedate") >= 0 && find("duetime") >= 0:
		return []int{find("duedate"), find("duetime")}
	case find("duedate") >= 0 && find("time") >= 0 && find("date") < 0:
		return []int{find("duedate"), find("time")}
	case find("duedate") >= 0:
		return []int{find("duedate")}
	case find("date") >= 0 && find("time") >= 0:
		return []int{find("date"), find("time")}
	}
	return nil
}

// propose returns the field for a column's name. namesFields says that the sheet was written for Belfry. In another one,
// columns such as ID and Status describe the customer.
func propose(head string, namesFields bool, parameters []api.Parameter) string {
	name := fieldName(head)
	if namesFields && isColumn(name) {
		return name
	}

	key := head
	isData := strings.HasPrefix(name, dataColumn)
	if isData {
		key = head[len(dataColumn):]
	}

	n := slices.IndexFunc(parameters, func(p api.Parameter) bool { return p.Name == key })
	if n < 0 {
		n = slices.IndexFunc(parameters, func(p api.Parameter) bool { return lettersOf(p.Name) == lettersOf(key) })
	}

	switch {
	case n >= 0:
		return dataColumn + parameters[n].Name
	case isData:
		return dataColumn + key
	case name == "name", name == "time_zone":
		return name
	case !namesFields && (name == "due" || name == "when"):
		return dueField
	}
	return ""
}

// lettersOf makes E-Mail equal to email.
func lettersOf(name string) string {
	return strings.ReplaceAll(strings.ReplaceAll(fieldName(name), "_", ""), "-", "")
}

// unset returns File.Unset.
func (m mapping) unset(runs definition) (fields []string) {
	if !m.sets(dueField) && !m.sets("after") {
		fields = append(fields, dueField)
	}

	if m.sets("data") || m.sets(kindFunction) || m.sets(kindAutomation) {
		return fields
	}

	for _, p := range runs.fields {
		if p.Required && !m.sets(dataColumn+p.Name) {
			fields = append(fields, dataColumn+p.Name)
		}
	}
	return fields
}

// unknown returns File.Unknown.
func (m mapping) unknown(runs definition) (keys []string) {
	if runs.data == nil || m.sets(kindFunction) || m.sets(kindAutomation) {
		return nil
	}

	fields := slices.Sorted(maps.Keys(m.values))
	for _, c := range m.columns {
		fields = append(fields, c.Field)
	}

	for _, field := range fields {
		if key, isData := strings.CutPrefix(field, dataColumn); isData && runs.data.member(key) == nil {
			keys = append(keys, key)
		}
	}
	return keys
}

// checkHeader keeps the first row of a sheet without a header from being lost.
func (m mapping) checkHeader(header sheetRow) error {
	for _, c := range m.columns {
		if c.Field == dueField && hasDate(c.Head) {
			return api.Errorf(api.Invalid, "header_line", "line %d has the date %.60q, not the name of a column: if the sheet has no header, choose the header line 0", header.line, c.Head)
		}
	}
	return nil
}
