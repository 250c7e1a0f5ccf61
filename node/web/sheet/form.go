package sheet

import (
	"fmt"
	"iter"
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

	// A column is searched when one of its cells first needs that. Most columns are text, and never are.
	cellsOf    cellsOf
	times      map[string]*timeForm // by field
	marks      map[string]*evidence // by field
	currencies map[string][]string  // by field; the first two
}

// cellsOf returns the cells of a field, with their lines.
type cellsOf func(field string) iter.Seq2[int, cell]

// timeForm is what a column shows of its dates and times.
type timeForm struct {
	order evidence
	dates columnDates

	hasRanges, mayHaveRanges bool
	hasClock                 bool // a time is not at midnight
}

// evidence has the first cell of a column that shows each form.
type evidence struct {
	examples map[string]string
	isUsed   bool // it has decided a cell
}

func newColumnForms(in Import, cells cellsOf) *columnForms {
	return &columnForms{
		order: in.DateOrder, mark: in.DecimalMark, cellsOf: cells,
		times: map[string]*timeForm{}, marks: map[string]*evidence{}, currencies: map[string][]string{},
	}
}

// formBytesMax spares long texts the search for a date or a number.
const formBytesMax = 100

// search calls observe for the cells of a field that may show a form.
func (f *columnForms) search(field string, observe func(c cell, line int)) {
	if f.cellsOf == nil { // a value stands alone
		return
	}

	for line, c := range f.cellsOf(field) {
		if !c.isNumber && len(c.text) <= formBytesMax && strings.ContainsAny(c.text, "0123456789") {
			observe(c, line)
		}
	}
}

func (f *columnForms) timesOf(field string) *timeForm {
	if f.times[field] == nil {
		f.times[field] = &timeForm{}
		f.search(field, f.times[field].observe)
	}
	return f.times[field]
}

func (t *timeForm) observe(c cell, line int) {
	numbers := readYearLast(c.text)

	t.observeRange(c)
	t.dates.observe(c, numbers, line)
	t.order.record(orderShownBy(numbers), c, line)
	t.hasClock = t.hasClock || strings.Contains(withoutMidnight(c.text), ":")
}

func (f *columnForms) marksOf(field string) *evidence {
	if f.marks[field] != nil {
		return f.marks[field]
	}

	shown := &evidence{}
	f.search(field, func(c cell, line int) {
		amount, _ := cutCurrency(c.text)
		shown.record(markShownBy(amount), c, line)
	})

	f.marks[field] = shown
	return shown
}

func (e *evidence) record(form string, c cell, line int) {
	if form == "" || e.examples[form] != "" {
		return
	}

	if e.examples == nil {
		e.examples = map[string]string{}
	}
	e.examples[form] = fmt.Sprintf("%.60q in line %d", c.text, line)
}

// checkCurrency allows one currency in a column, since the function gets only the amount. Call it for a cell that has one.
func (f *columnForms) checkCurrency(field string) error {
	seen, isKnown := f.currencies[field]
	if !isKnown {
		f.search(field, func(c cell, _ int) {
			if _, sign := cutCurrency(c.text); sign != "" && len(seen) < 2 && !slices.Contains(seen, sign) {
				seen = append(seen, sign)
			}
		})
		f.currencies[field] = seen
	}

	if len(seen) > 1 {
		return fmt.Errorf("is in a column with both %s and %s: put the currency in a column of its own", seen[0], seen[1])
	}
	return nil
}

// orderOf returns "" if the order of a column's dates is open. Call it only for a date that needs an order.
func (f *columnForms) orderOf(field string) string {
	if f.order != "" {
		return f.order
	}
	return f.timesOf(field).order.decide()
}

// explain names the cells that disagree, if an error asks for the order of a column's dates.
func (f *columnForms) explain(field string, err error) error {
	shown := f.timesOf(field).order
	if api.FieldOf(err) != "date_order" || f.order != "" || len(shown.examples) < 2 {
		return err
	}
	return api.Errorf(api.InvalidTime, "date_order", "is in a column with both %s and %s: correct one, or choose the order of day and month", shown.examples[dayFirst], shown.examples[monthFirst])
}

// markOf is like orderOf, for the decimal mark. If the file suggests a point while the column shows a comma, it stays open.
func (f *columnForms) markOf(field string, suggestsPoint bool) string {
	if f.mark != "" {
		return f.mark
	}

	switch shown := f.marksOf(field); {
	case !suggestsPoint:
		return shown.decide()
	case shown.only() == comma:
		return ""
	}
	return point
}

// decide is only, for a cell that takes this form.
func (e *evidence) decide() string {
	form := e.only()
	e.isUsed = form != ""
	return form
}

// only returns "" unless the cells show one form.
func (e *evidence) only() string {
	if len(e.examples) == 1 {
		for form := range e.examples {
			return form
		}
	}
	return ""
}

func (e *evidence) note(cells string) string {
	words := map[string]string{dayFirst: "day first", monthFirst: "month first", point: "with a decimal point", comma: "with a decimal comma"}
	return fmt.Sprintf("%s are read %s, as %s shows", cells, words[e.only()], e.examples[e.only()])
}

// notes say what the columns have decided, since one wrong cell could decide for all.
func (f *columnForms) notes() (notes []string) {
	add := func(field string, shown *evidence) {
		cells := "the due dates"
		if key, isData := strings.CutPrefix(field, dataColumn); isData {
			cells = fmt.Sprintf("the cells of %q", key)
		}

		if shown.isUsed {
			notes = append(notes, shown.note(cells))
		}
	}

	for _, field := range slices.Sorted(maps.Keys(f.times)) {
		add(field, &f.times[field].order)
	}
	for _, field := range slices.Sorted(maps.Keys(f.marks)) {
		add(field, f.marks[field])
	}
	return append(notes, f.notesOfSwaps()...)
}
