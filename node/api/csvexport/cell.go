package csvexport

import (
	"regexp"
	"strings"
)

// This file makes the cells of an export safe for spreadsheets.

var (
	controls = regexp.MustCompile(`[\p{Cc}\p{Zl}\p{Zp}]`)
	// In much of Europe, Excel splits lines at semicolons, also within our quotes. So a formula may begin after one.
	formula = regexp.MustCompile(`(^|;)([\p{Z}\p{Cf}"]*[-=+@－＝＋＠])`)
)

// asText keeps a spreadsheet from reading a cell as a formula, or as several lines.
func asText(cell string) string {
	cell = controls.ReplaceAllString(strings.TrimRight(cell, "\r\n"), " ")
	return formula.ReplaceAllString(cell, "$1'$2")
}
