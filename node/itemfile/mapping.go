package itemfile

import (
	"errors"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/batchfile"
)

// Column is a column of a sheet, and what it sets.
type Column struct {
	Head    string `json:"head"`
	Example string `json:"example"` // its first value
	// Field is a field of an item, data.KEY for an argument, or "" if the column is left out.
	Field string `json:"field"`
}

// mapColumns gives each column the field that the user has chosen for its index, or else one that fits its name.
func mapColumns(heads []string, chosen map[int]string, parameters []api.Parameter) ([]Column, error) {
	taken := map[string]bool{}
	for n := range heads {
		field := chosen[n]
		switch {
		case field == "":
		case !isColumn(field) && !strings.HasPrefix(field, dataColumn):
			return nil, api.Errorf(api.Invalid, "columns", "there is no field %.60q: use a field of an item, or data.KEY", field)
		case taken[field]:
			return nil, api.Errorf(api.Invalid, "columns", "two columns set %.60s: leave one out", field)
		}
		taken[field] = true
	}

	namesFields := slices.ContainsFunc(heads, func(head string) bool { return fieldName(head) == "run_date_time" || fieldName(head) == "after" })
	mapped := make([]Column, len(heads))
	for n, head := range heads {
		field, isChosen := chosen[n]
		if proposal := propose(strings.TrimSpace(head), namesFields, parameters); !isChosen && !taken[proposal] {
			field = proposal
		}

		taken[field] = true
		mapped[n] = Column{Head: strings.TrimSpace(head), Field: field}
	}
	return mapped, nil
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
		return "run_date_time"
	}
	return ""
}

// lettersOf makes E-Mail equal to email.
func lettersOf(name string) string {
	return strings.ReplaceAll(strings.ReplaceAll(fieldName(name), "_", ""), "-", "")
}

// mappedRow makes an item of the columns that set a field. defaults are for the fields that have no value in the row.
func mappedRow(mapped []Column, from sheetRow, defaults map[string]string) (batchfile.Row, error) {
	if len(from.cells) > len(mapped) && !isBlank(from.cells[len(mapped):]) {
		return batchfile.Row{}, errors.New("the row has more cells than the header: name each column, and put values with a separator in quotes")
	}

	var heads, cells []string
	for n := range min(len(mapped), len(from.cells)) {
		if mapped[n].Field != "" && strings.TrimSpace(from.cells[n]) != "" {
			heads = append(heads, mapped[n].Field)
			cells = append(cells, from.cells[n])
		}
	}

	hasTarget := slices.Contains(heads, "function") || slices.Contains(heads, "automation")
	for field, value := range defaults {
		if !slices.Contains(heads, field) && (field == "name" || !hasTarget) {
			heads = append(heads, field)
			cells = append(cells, value)
		}
	}
	return rowOf(heads, sheetRow{from.line, cells})
}
