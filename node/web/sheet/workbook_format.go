package sheet

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/xuri/excelize/v2"
)

// The formats in which cells are read. They have the parts that the workbook shows, so a date hides its time of day here too.
const (
	dateFormat    = "yyyy-mm-dd"
	minutesFormat = "hh:mm"
	secondsFormat = "hh:mm:ss"
	elapsedFormat = "[h]:mm:ss"

	noFormat = -1 // the id of none, which gives a number with the 15 digits that Excel keeps
)

var (
	// decoration matches what a format shows beside the value: quoted and escaped text, padding, colors and currencies.
	decoration = regexp.MustCompile(`"[^"]*"|[\\_*].|\[[^\]]*\]|general|am/pm|a/p`)
	elapsed    = regexp.MustCompile(`\[(h+|m+|s+)\]`)
	// paddedDigits matches the format of a postal code or a phone number, whose leading zeros are not stored.
	paddedDigits = regexp.MustCompile(`^00[0\\ -]*$`)
	leadingZero  = regexp.MustCompile(`0[^0#]*[0#]`)

	decimalPlaces = regexp.MustCompile(`\.[0#?]+`)

	weekday      = regexp.MustCompile(`d{3,}`)
	dayThenMonth = regexp.MustCompile(`^[^dmy]*dd?[^dmy]*mm?([^m]|$)`)
	monthThenDay = regexp.MustCompile(`^[^dmy]*mm?[^dmy]*d`)
)

// numberFormat is the format of a cell. Without a code and a built-in id, the cell shows its plain value.
type numberFormat struct {
	code     string
	builtIn  int
	plain    string // see plainFormat
	order    string // see cell.order
	decimals int    // of the value that a number format shows, so 2 for 0%

	addsZeros     bool
	decoratesText bool // as "ID-"@ does
	isDateOrTime  bool // which of them depends on the language of the spreadsheet
	wasNumber     bool // 0.7.0 has ignored this format
}

// codeBytesMax is four times the 255 characters that Excel allows a format.
const codeBytesMax = 1020

// clockOfAsia is for a value below 1 in a format that is a date in Japan and a time of day in China.
var clockOfAsia = &numberFormat{plain: minutesFormat, wasNumber: true}

// formatsOf returns the format of each style.
func formatsOf(book *excelize.File) (formats []*numberFormat) {
	styles := book.Styles
	if styles == nil || styles.CellXfs == nil {
		return nil
	}

	custom := map[int]numberFormat{}
	if styles.NumFmts != nil {
		for _, format := range styles.NumFmts.NumFmt {
			custom[format.NumFmtID] = customFormat(format.FormatCode)
		}
	}

	for n, style := range styles.CellXfs.Xf {
		id := *cmp.Or(style.NumFmtID, new(0))

		format, isCustom := custom[id]
		if !isCustom {
			format = builtInFormat(id)
		}

		format.wasNumber = format.wasNumber || n == 0 && format.plain != ""
		formats = append(formats, &format)
	}
	return formats
}

func customFormat(code string) numberFormat {
	if len(code) > codeBytesMax || strings.EqualFold(code, "general") || code == "@" || code == "" {
		return numberFormat{}
	}

	sections := sectionsOf(code)
	first := bare(sections[0])
	last := sections[len(sections)-1]

	format := numberFormat{code: code, plain: plainFormat(code)}
	format.addsZeros = leadingZero.MatchString(first) && !strings.ContainsAny(first, ".,%/edmyhs")
	format.decoratesText = last != "@" && strings.Contains(bare(last), "@")

	if format.plain == "" && !strings.Contains(first, "e") {
		format.decimals = len(strings.TrimPrefix(decimalPlaces.FindString(first), ".")) + 2*strings.Count(first, "%")
	}

	switch date := weekday.ReplaceAllString(first, ""); {
	case dayThenMonth.MatchString(date):
		format.order = dayFirst
	case monthThenDay.MatchString(date):
		format.order = monthFirst
	}
	return format
}

// bare returns a format without its decoration.
func bare(code string) string { return decoration.ReplaceAllString(strings.ToLower(code), "") }

// hasSeparatorsOfLanguage reports whether the points and commas between digits depend on the language of the spreadsheet.
func (f *numberFormat) hasSeparatorsOfLanguage() bool {
	return f.plain == "" && (f.code == "" || strings.ContainsAny(bare(f.code), ".,"))
}

// plainFormat returns the format in which a cell reads the same in each language; "" for a plain number.
func plainFormat(code string) string {
	code = strings.ToLower(code)
	if paddedDigits.MatchString(code) {
		return code
	}
	if elapsed.MatchString(code) {
		return elapsedFormat
	}

	shown, _, _ := strings.Cut(bare(code), ";")
	hasTime := strings.ContainsAny(shown, "hs")

	var parts []string
	if strings.ContainsAny(shown, "dy") || strings.Contains(shown, "m") && !hasTime {
		parts = append(parts, dateFormat)
	}

	switch {
	case strings.Contains(shown, "s"):
		parts = append(parts, secondsFormat)
	case hasTime:
		parts = append(parts, minutesFormat)
	}
	return strings.Join(parts, " ")
}

// builtInFormat takes an id of ECMA-376, part 1, 18.8.30. Those from 27 to 36 and from 50 to 81 are Asian formats.
// These and the default date depend on the language of the spreadsheet, so their cells show the plain value.
func builtInFormat(id int) numberFormat {
	const shortDate, shortDateAndTime, text = 14, 22, 49

	var format numberFormat
	switch id {
	case shortDate, 15, 16, 17, 27, 28, 29, 30, 31, 36, 50, 51, 54, 57, 58, 71, 72, 73, 74, 81:
		format.plain = dateFormat
	case 34, 35, 52, 53, 55, 56:
		format.plain = dateFormat
		format.isDateOrTime = true
	case 18, 20, 32, 75:
		format.plain = minutesFormat
	case 19, 21, 33, 45, 47, 76, 78, 80:
		format.plain = secondsFormat
	case shortDateAndTime, 77:
		format.plain = dateFormat + " " + minutesFormat
	case 46, 79:
		format.plain = elapsedFormat
	}

	format.wasNumber = format.isDateOrTime || id > 70

	switch {
	case id == shortDate, id == shortDateAndTime:
		format.order = localOrder
	case id < 23, id > 36 && id < text:
		format.builtIn = id
		format.decimals = map[int]int{2: 2, 4: 2, 9: 2, 10: 4, 39: 2, 40: 2, 43: 2, 44: 2}[id]
	}
	return format
}
