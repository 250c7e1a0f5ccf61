package sheet

import (
	"cmp"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"unicode"
)

// The readers of dates and numbers are written by hand, for speed. These expressions say what they accept.
var (
	yearLastGrammar = regexp.MustCompile(`^(\d{1,2})[./-] ?(\d{1,2})[./-] ?(\d{4}|\d{2})(?:,?\p{Zs}+(.*))?$`)

	// The groups of these are the whole part, the same in groups, the decimals and the exponent.
	pointGrammar = regexp.MustCompile(`^(?:(\d*)|([1-9]\d{0,2}(?:(?:,\d{3})+|(?:[\p{Zs}'’]\d{3})+)|[1-9]\d?(?:,\d\d)+,\d{3}))(?:\.(\d+))?([eE][+-]?\d{1,3})?$`)
	commaGrammar = regexp.MustCompile(`^(?:(\d*)|([1-9]\d{0,2}(?:(?:\.\d{3})+|(?:[\p{Zs}'’]\d{3})+)))(?:,(\d+))?([eE][+-]?\d{1,3})?$`)
)

// mixedCells returns texts in which digits and marks take turns. They are the same in each run.
func mixedCells() []string {
	const (
		count    = 20_000
		partsMax = 5
	)

	digits := []string{"", "0", "5", "07", "12", "31", "000", "234", "2099", "12345", "٣"}
	marks := []string{".", ".", ",", ",", "/", "-", ". ", ", ", " ", "  ", "\u00a0", "'", "’", "e", "E-", ":", "\n", "\xff"}

	random := rand.New(rand.NewPCG(1, 2))
	pick := func(from []string) string { return from[random.IntN(len(from))] }

	cells := make([]string, count)
	for n := range cells {
		cells[n] = pick(digits)
		for range random.IntN(partsMax) {
			cells[n] += pick(marks) + pick(digits)
		}
	}
	return cells
}

func TestADateWithTheYearLastFollowsItsGrammar(t *testing.T) {
	for _, text := range mixedCells() {
		var want yearLast
		if part := yearLastGrammar.FindStringSubmatch(text); part != nil {
			want = yearLast{first: part[1], second: part[2], year: part[3], rest: part[4]}
		}

		if got := readYearLast(text); got != want {
			t.Fatalf("%q is read as %q, want %q", text, got, want)
		}
	}
}

func TestANumberFollowsItsGrammar(t *testing.T) {
	for mark, grammar := range map[string]*regexp.Regexp{point: pointGrammar, comma: commaGrammar} {
		for _, text := range mixedCells() {
			if strings.HasPrefix(text, "-") { // the grammar begins after the sign
				continue
			}

			got, ok := readNumber(text, mark)
			if want, wantOK := numberOf(grammar.FindStringSubmatch(text)); ok != wantOK || ok && got != want {
				t.Fatalf("with the mark %q, %q is read as %v, %t, want %v, %t", mark, text, got, ok, want, wantOK)
			}
		}
	}
}

// numberOf takes a match of a grammar, or nil. A number in groups has no exponent.
func numberOf(part []string) (n number, ok bool) {
	if part == nil || part[1]+part[2]+part[3] == "" || part[2] != "" && part[4] != "" {
		return n, false
	}

	whole := strings.Join(strings.FieldsFunc(part[1]+part[2], func(r rune) bool { return !unicode.IsDigit(r) }), "")
	return number{whole: cmp.Or(strings.TrimLeft(whole, "0"), "0"), decimals: part[3], exponent: part[4]}, true
}
