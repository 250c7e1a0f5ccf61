package sheet

import (
	"regexp"
	"strings"

	"github.com/xuri/excelize/v2"
)

// The formats in which cells are read. They have the parts that the workbook shows, so a date hides its time of day here too.
const (
	dateFormat    = "yyyy-mm-dd"
	elapsedFormat = "[h]:mm:ss"

	noFormat = -1 // the id of none, which gives a number with the 15 digits that Excel keeps
)

var (
	// decoration matches what a format shows beside the value: quoted and escaped text, padding, colors and currencies.
	decoration = regexp.MustCompile(`"[^"]*"|[\\_*].|\[[^\]]*\]|general|am/pm|a/p`)
	elapsed    = regexp.MustCompile(`\[(h+|m+|s+)\]`)
	// paddedDigits matches the format of a postal code or a phone number, whose leading zeros are not stored.
	paddedDigits = regexp.MustCompile(`^00[0\\ -]*$`)
)

// usePlainFormats replaces the number formats, so that a cell reads the same in each language.
func usePlainFormats(book *excelize.File) {
	styles := book.Styles
	if styles == nil || styles.CellXfs == nil {
		return
	}

	custom := map[int]string{}
	if styles.NumFmts != nil {
		for _, format := range styles.NumFmts.NumFmt {
			format.FormatCode = plainFormat(format.FormatCode)
			format.FormatCode16 = ""
			custom[format.NumFmtID] = format.FormatCode
		}
	}

	for n, style := range styles.CellXfs.Xf {
		if style.NumFmtID == nil {
			continue
		}

		switch code, isCustom := custom[*style.NumFmtID]; {
		case !isCustom:
			styles.CellXfs.Xf[n].NumFmtID = new(plainBuiltIn(*style.NumFmtID))
		case code == "":
			styles.CellXfs.Xf[n].NumFmtID = new(noFormat)
		}
	}
}

// plainFormat returns "" for a plain number.
func plainFormat(code string) string {
	code = strings.ToLower(code)
	if paddedDigits.MatchString(code) {
		return code
	}
	if elapsed.MatchString(code) {
		return elapsedFormat
	}

	shown, _, _ := strings.Cut(decoration.ReplaceAllString(code, ""), ";")
	hasTime := strings.ContainsAny(shown, "hs")

	var parts []string
	if strings.ContainsAny(shown, "dy") || strings.Contains(shown, "m") && !hasTime {
		parts = append(parts, dateFormat)
	}

	switch {
	case strings.Contains(shown, "s"):
		parts = append(parts, "hh:mm:ss")
	case hasTime:
		parts = append(parts, "hh:mm")
	}
	return strings.Join(parts, " ")
}

// plainBuiltIn takes an id of ECMA-376, part 1, 18.8.30. Those from 27 to 36 and from 50 to 58 are Asian formats.
func plainBuiltIn(id int) int {
	const date, minutes, seconds, dateAndMinutes, duration = 14, 20, 21, 22, 46

	switch id {
	case date, 15, 16, 17, 27, 28, 29, 30, 31, 36, 50, 51, 54, 57, 58:
		return date
	case minutes, 18, 32:
		return minutes
	case seconds, 19, 33, 45, 47:
		return seconds
	case dateAndMinutes, duration:
		return id
	}
	return noFormat
}
