// Package csvcell makes the cells of an export safe for spreadsheets.
package csvcell

import (
	"regexp"
	"strings"
)

var (
	controls = regexp.MustCompile(`[\p{Cc}\p{Zl}\p{Zp}]`)
	// In much of Europe, Excel splits lines at semicolons, also within our quotes. So a formula may begin after one.
	formula = regexp.MustCompile(`(^|;)([\p{Z}\p{Cf}"]*[-=+@－＝＋＠])`)
)

// AsText keeps a spreadsheet from reading a cell as a formula, or as several lines.
func AsText(cell string) string {
	cell = controls.ReplaceAllString(strings.TrimRight(cell, "\r\n"), " ")
	return formula.ReplaceAllString(cell, "$1'$2")
}
