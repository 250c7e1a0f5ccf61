package sheet

import (
	"cmp"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/currency"

	"github.com/belfryhq/belfry/node/api"
)

var (
	// These match a whole part in groups, before a decimal point or comma. India groups all but the last three digits in twos.
	groupsBeforePoint = regexp.MustCompile(`^(?:[1-9]\d{0,2}(?:(?:,\d{3})+|(?:[\p{Zs}'’]\d{3})+)|[1-9]\d?(?:,\d\d)+,\d{3})$`)
	groupsBeforeComma = regexp.MustCompile(`^[1-9]\d{0,2}(?:(?:\.\d{3})+|(?:[\p{Zs}'’]\d{3})+)$`)
	exponentForm      = regexp.MustCompile(`^[eE][+-]?\d{1,3}$`)

	// withCurrency matches a sign such as € or R$ at either end, or a code such as CHF beside a space.
	withCurrency = regexp.MustCompile(`^([-−+]?)([A-Z]{0,2}\p{Sc}|[A-Z]{3}\p{Zs})\p{Zs}*(.+)$|^(.+?)\p{Zs}*(\p{Sc}|\p{Zs}(?:[A-Z]{3}|kr\.?|zł|Kč))$`)
	currencyCode = regexp.MustCompile(`^[A-Z]{3}$`)
)

// number keeps the digits of a cell, so that nothing is rounded.
type number struct{ sign, whole, decimals, exponent string }

func readNumber(text, mark string) (n number, ok bool) {
	digits := strings.TrimPrefix(text, "+")
	if rest, isNegative := strings.CutPrefix(strings.Replace(text, "−", "-", 1), "-"); isNegative {
		n.sign = "-"
		digits = rest
	}

	separator := "."
	groups := groupsBeforePoint
	if mark == comma {
		separator = ","
		groups = groupsBeforeComma
	}

	exponent := ""
	if at := strings.IndexAny(digits, "eE"); at >= 0 {
		exponent = digits[at:]
		digits = digits[:at]
	}

	whole, decimals, hasMark := strings.Cut(digits, separator)
	if exponent == "" && !isDigits(whole) && endsWithGroup(whole) && groups.MatchString(whole) {
		whole = strings.Join(strings.FieldsFunc(whole, func(r rune) bool { return !unicode.IsDigit(r) }), "")
	}

	switch {
	case digits == "", hasMark && decimals == "", !isDigits(whole), !isDigits(decimals):
		return n, false
	case exponent != "" && !exponentForm.MatchString(exponent):
		return n, false
	}

	n.whole = cmp.Or(strings.TrimLeft(whole, "0"), "0")
	n.decimals = decimals
	n.exponent = exponent
	return n, true
}

// endsWithGroup spares most numbers with another decimal mark the search.
func endsWithGroup(whole string) bool { return len(whole) > 3 && isDigits(whole[len(whole)-3:]) }

// cutDigits splits a text after its first digits, of which it may have none.
func cutDigits(text string) (digits, rest string) {
	end := 0
	for end < len(text) && '0' <= text[end] && text[end] <= '9' {
		end++
	}
	return text[:end], text[end:]
}

// isDigits is true for "" too.
func isDigits(text string) bool {
	_, rest := cutDigits(text)
	return rest == ""
}

// cutCurrency returns the amount in a cell, and its currency or "".
func cutCurrency(text string) (amount, sign string) {
	if !strings.ContainsFunc(text, func(r rune) bool { return unicode.In(r, unicode.Sc, unicode.Zs) }) { // this spares most cells the search
		return text, ""
	}

	part := withCurrency.FindStringSubmatch(text)
	if part == nil {
		return text, ""
	}

	sign = strings.TrimSpace(part[2] + part[5])
	if _, err := currency.ParseISO(sign); err != nil && currencyCode.MatchString(sign) { // such as MIO
		return text, ""
	}
	return part[1] + part[3] + part[4], sign
}

// markShownBy returns the decimal mark of a number that has only one reading; else "".
func markShownBy(amount string) string {
	if !strings.ContainsAny(amount, ".,") {
		return ""
	}

	_, fitsPoint := readNumber(amount, point)
	_, fitsComma := readNumber(amount, comma)

	switch {
	case fitsPoint == fitsComma:
		return ""
	case fitsPoint:
		return point
	}
	return comma
}

// number reads a cell in the form of its column. The errors of a cellReader continue a sentence about the cell.
func (r cellReader) number(isWhole bool) (number, error) {
	if r.isNumber {
		n, _ := readNumber(r.text, point) // the workbook has stored it so
		return n, nil
	}

	amount, sign := cutCurrency(r.text)

	withPoint, fitsPoint := readNumber(amount, point)
	withComma, fitsComma := readNumber(amount, comma)
	if !fitsPoint && !fitsComma {
		return number{}, errors.New("is not a number: write it like 1200, without a unit")
	}

	if sign != "" {
		if err := r.forms.checkCurrency(r.field); err != nil {
			return number{}, err
		}
	}

	mark := r.forms.mark
	if fitsPoint && fitsComma && withPoint != withComma {
		suggestsPoint := r.forms.pointIsDecimal && !isWhole && sign == "" && strings.Contains(amount, ".")

		mark = r.forms.markOf(r.field, suggestsPoint)
		if mark == "" {
			return number{}, api.Errorf(api.Invalid, "decimal_mark", "may have decimals or a thousands separator: choose the decimal mark")
		}
	}

	switch {
	case fitsPoint && mark != comma:
		return withPoint, nil
	case fitsComma && mark != point:
		return withComma, nil
	}
	return number{}, api.Errorf(api.Invalid, "decimal_mark", "has no decimal %s: correct it, or choose another decimal mark", mark)
}

func (n number) integer() (string, error) {
	if strings.Trim(n.decimals, "0") != "" || n.exponent != "" { // a spreadsheet that writes 1.23E+15 has dropped digits
		return "", errors.New("is not an int: write a whole number with all its digits")
	}
	return n.sign + n.whole, nil
}

func (n number) float() (string, error) {
	text := n.sign + n.whole + "." + cmp.Or(n.decimals, "0") + n.exponent
	if _, err := strconv.ParseFloat(text, 64); err != nil {
		return "", errors.New("is too large for a float: correct it")
	}
	return text, nil
}

func (n number) decimal() string {
	return n.sign + strings.TrimSuffix(n.whole+"."+n.decimals, ".") + n.exponent
}
