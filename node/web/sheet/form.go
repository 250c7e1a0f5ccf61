package sheet

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// The forms in which a column writes its dates and numbers.
const (
	dayFirst   = "dmy"
	monthFirst = "mdy"
	localOrder = "local" // of a workbook's default date format, which follows the language of the spreadsheet
	point      = "point"
	comma      = "comma"
)

// columnForms decide once for each column how its dates and numbers are read. A cell that can be read in one way only,
// such as 25/12/2099 or 12,50, shows the form of the others. The user's choice comes first.
type columnForms struct {
	order, mark string // chosen by the user, or ""
	// pointIsDecimal is true if commas separate the cells. Elsewhere 1.234 may be a thousand and more.
	pointIsDecimal bool
	dueHasClock    bool // a due time is not at midnight

	orders, marks            map[string]*evidence    // by field
	dates                    map[string]*columnDates // by field
	hasRanges, mayHaveRanges map[string]bool         // by field
	currencies               map[string][]string     // by field; the first two
}

// evidence has the first cell of a column that shows each form.
type evidence struct {
	examples map[string]string
	isUsed   bool // it has decided a cell
}

func newColumnForms(in Import) *columnForms {
	return &columnForms{
		order: in.DateOrder, mark: in.DecimalMark,
		orders: map[string]*evidence{}, marks: map[string]*evidence{}, dates: map[string]*columnDates{},
		hasRanges: map[string]bool{}, mayHaveRanges: map[string]bool{}, currencies: map[string][]string{},
	}
}

func (f *columnForms) observe(field string, c cell, line int) {
	hasForm := !c.isNumber && len(c.text) <= formBytesMax && strings.ContainsAny(c.text, "0123456789")
	if !hasForm || field != dueField && !isArgument(field) {
		return
	}

	record := func(all map[string]*evidence, form string) {
		if form == "" {
			return
		}

		if all[field] == nil {
			all[field] = &evidence{examples: map[string]string{}}
		}
		if all[field].examples[form] == "" {
			all[field].examples[form] = fmt.Sprintf("%.60q in line %d", c.text, line)
		}
	}

	f.observeRange(field, c)
	f.observeDate(field, c, line)
	record(f.orders, orderShownBy(c.text))
	if field == dueField {
		f.dueHasClock = f.dueHasClock || strings.Contains(midnightAtEnd.ReplaceAllString(c.text, ""), ":")
		return
	}

	amount, sign := cutCurrency(c.text)
	record(f.marks, markShownBy(amount))

	if seen := f.currencies[field]; sign != "" && len(seen) < 2 && !slices.Contains(seen, sign) {
		f.currencies[field] = append(seen, sign)
	}
}

// formBytesMax spares long texts the search for a date or a number.
const formBytesMax = 100

// checkCurrency allows one currency in a column, since the function gets only the amount.
func (f *columnForms) checkCurrency(field, sign string) error {
	if seen := f.currencies[field]; sign != "" && len(seen) > 1 {
		return fmt.Errorf("is in a column with both %s and %s: put the currency in a column of its own", seen[0], seen[1])
	}
	return nil
}

// orderOf returns "" if the order of a column's dates is open. Call it only for a date that needs an order.
func (f *columnForms) orderOf(field string) string { return decide(f.order, f.orders[field]) }

// explain names the cells that disagree, if an error asks for the order of a column's dates.
func (f *columnForms) explain(field string, err error) error {
	shown := f.orders[field]
	if api.FieldOf(err) != "date_order" || f.order != "" || shown == nil || len(shown.examples) < 2 {
		return err
	}
	return api.Errorf(api.InvalidTime, "date_order", "is in a column with both %s and %s: correct one, or choose the order of day and month", shown.examples[dayFirst], shown.examples[monthFirst])
}

// markOf is like orderOf, for the decimal mark. If the file suggests a point while the column shows a comma, it stays open.
func (f *columnForms) markOf(field string, suggestsPoint bool) string {
	shown := f.marks[field]

	switch {
	case f.mark != "" || !suggestsPoint:
		return decide(f.mark, shown)
	case shown != nil && shown.examples[point] == "":
		return ""
	}
	return point
}

func decide(chosen string, shown *evidence) string {
	if chosen != "" || shown == nil || len(shown.examples) > 1 {
		return chosen
	}

	shown.isUsed = true
	return shown.form()
}

// only returns "" unless the cells show one form.
func (e *evidence) only() string {
	if e == nil || len(e.examples) > 1 {
		return ""
	}
	return e.form()
}

func (e *evidence) form() string { return slices.Min(slices.Collect(maps.Keys(e.examples))) }

func (e *evidence) note(cells string) string {
	words := map[string]string{dayFirst: "day first", monthFirst: "month first", point: "with a decimal point", comma: "with a decimal comma"}
	return fmt.Sprintf("%s are read %s, as %s shows", cells, words[e.form()], e.examples[e.form()])
}

// notes say what the columns have decided, since one wrong cell could decide for all.
func (f *columnForms) notes() (notes []string) {
	for _, all := range []map[string]*evidence{f.orders, f.marks} {
		for _, field := range slices.Sorted(maps.Keys(all)) {
			shown := all[field]
			if !shown.isUsed {
				continue
			}

			cells := "the due dates"
			if key, isData := strings.CutPrefix(field, dataColumn); isData {
				cells = fmt.Sprintf("the cells of %q", key)
			}
			notes = append(notes, shown.note(cells))
		}
	}
	return append(notes, f.notesOfSwaps()...)
}
