package render

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"text/tabwriter"
	"unicode/utf8"

	"github.com/belfryhq/belfry/exec/sys/ansi"
)

// Widths of the cells of a table, in characters. Ids fit. The last cell may be wider.
const (
	CellWidthMax = 40
	LastWidthMax = 160
)

// Column is a column of a table whose rows are of type R.
type Column[R any] struct {
	Head string
	Cell func(R) string
}

// Table shows records as rows. With first, the heads of the columns come before them.
func Table[R any](columns []Column[R], records []R, first bool) string {
	var rows [][]string
	if first {
		var heads []string
		for _, c := range columns {
			heads = append(heads, c.Head)
		}
		rows = append(rows, heads)
	}
	for _, r := range records {
		var row []string
		for i, c := range columns {
			most := CellWidthMax
			if i == len(columns)-1 {
				most = LastWidthMax
			}
			row = append(row, Truncate(c.Cell(r), most))
		}
		rows = append(rows, row)
	}
	return Align(rows)
}

// trailingSpace is what the last cells of rows leave behind if they are empty.
var trailingSpace = regexp.MustCompile(`(?m) +$`)

// Align shows rows with aligned cells.
func Align(rows [][]string) string {
	var text strings.Builder
	aligned := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		_, _ = fmt.Fprintln(aligned, strings.Join(row, "\t")) // a Builder takes everything
	}
	_ = aligned.Flush()
	return trailingSpace.ReplaceAllString(text.String(), "")
}

// Truncate makes a text fit into a cell: one line of at most n characters, without control
// characters. An empty text becomes "-".
func Truncate(s string, n int) string {
	s = Printable(s)
	if s == "" {
		return "-"
	}
	if utf8.RuneCountInString(s) > n {
		return string([]rune(s)[:n-1]) + "…"
	}
	return s
}

// Printable replaces line ends, and the characters on which a terminal would act.
func Printable(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\t' || r == '\r':
			return ' '
		case ansi.IsActive(r):
			return '?'
		}
		return r
	}, s)
}

// AlignAbove aligns rows, and puts lines of output below each.
func AlignAbove(rows, below [][]string) string {
	var text strings.Builder
	for n, row := range slices.Collect(strings.Lines(Align(rows))) {
		text.WriteString(row)
		for _, line := range below[n] {
			text.WriteString(strings.TrimRight("  | "+ansi.Plain(line), " ") + "\n")
		}
	}
	return text.String()
}
