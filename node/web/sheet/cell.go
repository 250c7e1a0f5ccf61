package sheet

import "cmp"

// cell is a cell of a sheet, without spaces around it. Only a cell of a workbook has more than a text.
type cell struct {
	// text is the value, which reads the same in each language, such as 1200.5 or 2099-01-05.
	text string
	// show applies the cell's number format; nil if that changes nothing. It is slow, and few cells need it.
	show func() string
	// code is what the cell shows if its format adds leading zeros, such as INV-0007; else "".
	code string
	// former is the text that 0.7.0 has read, if that was another. Row.FormerID depends on it.
	former *string

	order       string // in which a date shows its day and month as numbers: dayFirst, monthFirst, localOrder or ""
	fault       string // why the cell has no value
	isNumber    bool
	isClock     bool // a time of day or a duration, in hours and minutes
	hasOwnClock bool // its time of day comes from another column
	isMerged    bool // it repeats the cell above
}

// shown returns the text that the sheet shows, such as 1,200.50 € or 05/01/2099.
func (c cell) shown() string {
	if c.show == nil {
		return c.text
	}
	return cmp.Or(c.show(), c.text)
}

// untyped returns the text for a parameter that is not annotated as a str. Its code may parse the text as a number or a date.
func (c cell) untyped() string { return cmp.Or(c.code, c.text) }

// textFor returns the text that a field of an item gets. A key has the value, so that another format keeps the key.
func (c cell) textFor(field string) string {
	switch {
	case field == "name", field == "description":
		return c.shown()
	case isArgument(field):
		return c.untyped()
	}
	return c.text
}

// formerText returns the text that 0.7.0 has read.
func (c cell) formerText() string {
	if c.former == nil {
		return c.text
	}
	return *c.former
}
