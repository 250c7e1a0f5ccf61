package sheet

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// exactMax is the first whole number that has more digits than a workbook keeps.
const exactMax = 1e15

var (
	storedNumber = regexp.MustCompile(`^-?\d+(\.\d+)?([eE][+-]?\d+)?$`)
	storedClock  = regexp.MustCompile(`^\d\d:\d\d$`)

	// The days from which a workbook counts its dates.
	dayZero       = time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)
	dayZeroOf1904 = time.Date(1904, 1, 1, 0, 0, 0, 0, time.UTC)
)

// cellOf reads a cell by its type.
func (w *workbook) cellOf(stored storedCell) (cell, error) {
	format := w.formatOf(stored.style)
	hasResult := stored.value != "" || stored.hasValue && (stored.kind == "str" || stored.kind == "inlineStr")

	if stored.hasFormula && (!hasResult || w.hasStandIns) {
		const fault = "a formula was never calculated: open the workbook in a spreadsheet, recalculate it, and save it"
		return cell{text: "=", former: new(""), fault: fault}, nil
	}

	switch stored.kind {
	case "s":
		n, err := strconv.Atoi(strings.TrimSpace(stored.value))
		if err != nil || n < 0 || n >= len(w.texts) {
			return cell{}, fmt.Errorf("there is no shared string %.20q", stored.value)
		}
		return w.textCell(w.texts[n], format), nil
	case "inlineStr":
		return w.textCell(stored.value, format), nil
	case "str":
		return w.textCell(stored.value, format).formerly(plainCell(stored.value).text), nil
	case "e":
		return cell{text: stored.value, fault: fmt.Sprintf("a cell has the error %.30s: correct it", stored.value)}, nil
	case "b":
		return cell{text: cmp.Or(map[string]string{"0": "FALSE", "1": "TRUE"}[stored.value], stored.value)}, nil
	case "d":
		return w.isoCell(stored.value, format), nil
	}
	return w.numberCell(strings.TrimSpace(stored.value), format), nil
}

func (c cell) formerly(text string) cell {
	c.former = nil
	if text != c.text {
		c.former = &text
	}
	return c
}

func (w *workbook) textCell(value string, format *numberFormat) cell {
	c := cell{text: strings.TrimSpace(w.printer.unescape(value))}
	if text := c.text; format.decoratesText && text != "" {
		printer := w.printer // see numberCell
		c.show = func() string { return printer.text(text, format.code) }
	}
	return c
}

func (w *workbook) numberCell(value string, format *numberFormat) cell {
	if format.isDateOrTime && strings.HasPrefix(value, "0") {
		format = clockOfAsia
	}

	c := plainCell(w.printer.plain(value, format.plain))
	c.order = format.order

	if format.wasNumber {
		c = c.formerly(plainCell(w.printer.plain(value, "")).text)
	}
	if format.code != "" || format.builtIn != 0 || c.isNumber && w.printer.usesComma {
		printer := w.printer // a row keeps its due cell, which must not keep the whole workbook in memory
		c.show = func() string { return printer.shown(value, format) }
	}
	if format.addsZeros {
		c.code = c.shown()
	}
	return c
}

// plainCell takes a number in a plain format.
func plainCell(text string) cell {
	text = strings.TrimSpace(text)
	if !storedNumber.MatchString(text) {
		return cell{text: text, isClock: storedClock.MatchString(text)}
	}

	if number, err := strconv.ParseFloat(text, 64); err == nil && math.Abs(number) >= exactMax {
		text = strconv.FormatFloat(number, 'E', -1, 64) // zeros would hide that digits are lost
	}
	return cell{text: text, isNumber: true}
}

// isoCell reads a date that is stored as ISO 8601. A Z at its end means nothing, since a workbook has no time zones.
func (w *workbook) isoCell(value string, format *numberFormat) cell {
	for _, layout := range []string{"2006-01-02T15:04:05", "20060102T150405", time.DateOnly} {
		t, err := time.Parse(layout, strings.TrimSuffix(value, "Z"))
		if err != nil {
			continue
		}

		c := w.numberCell(daysSince(w.dayZero, t), format)
		if !strings.HasSuffix(value, "Z") && strings.Contains(value, "-") { // it is plain already
			return cell{text: value, show: c.show, order: c.order}
		}

		if c.isNumber {
			c = cell{text: t.Format(time.DateTime)}
		}
		return c.formerly(w.numberCell(daysSince(dayZero, t), format).formerText()) // 0.7.0 has ignored 1904 here
	}
	return cell{text: value}
}

func daysSince(zero, t time.Time) string {
	const millisecondsOfADay = 24 * 60 * 60 * 1000
	return strconv.FormatFloat(float64(t.UnixMilli()-zero.UnixMilli())/millisecondsOfADay, 'G', 15, 64)
}
