package sheet

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
)

// printer lets Excelize apply number formats. Excelize formats only cells, so the printer has a workbook with one cell.
type printer struct {
	book      *excelize.File
	printed   map[printJob]string // sheets repeat their dates and times
	usesComma bool                // the user has chosen the decimal comma
}

// printJob is a value, with the code of a format or the id of a built-in one.
type printJob struct {
	value, code string
	builtIn     int
	isText      bool
}

// printedMax bounds the cache. It has room for the days of some years, and the minutes of a day.
const printedMax = 10_000

const printerSheet, printerCell = "Sheet1", "A1"

func newPrinter(from1904, usesComma bool) (*printer, error) {
	book := excelize.NewFile()

	style, err := book.NewStyle(&excelize.Style{CustomNumFmt: new("000")}) // each job replaces the format
	if err != nil {
		return nil, err
	}

	err = cmp.Or(book.SetCellStyle(printerSheet, printerCell, printerCell, style), book.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: &from1904}))
	return &printer{book: book, printed: map[printJob]string{}, usesComma: usesComma}, err
}

// print returns "" if Excelize fails.
func (p *printer) print(job printJob) (text string) {
	if known, isKnown := p.printed[job]; isKnown {
		return known
	}

	defer func() { _ = recover() }() // a format from a file must not end the node

	styles := p.book.Styles
	custom := styles.NumFmts.NumFmt[0]
	custom.FormatCode = job.code

	id := job.builtIn
	if job.code != "" {
		id = custom.NumFmtID
	}
	styles.CellXfs.Xf[len(styles.CellXfs.Xf)-1].NumFmtID = &id

	set := p.book.SetCellDefault
	if job.isText {
		set = p.book.SetCellStr
	}
	if set(printerSheet, printerCell, job.value) != nil {
		return ""
	}

	text, _ = p.book.GetCellValue(printerSheet, printerCell) // it stays ""

	if len(p.printed) >= printedMax {
		clear(p.printed)
	}
	p.printed[job] = text
	return text
}

// unescape decodes the characters that XML cannot have, such as _x000D_.
func (p *printer) unescape(text string) string {
	if !strings.Contains(text, "_x") {
		return text
	}
	return p.print(printJob{value: text, builtIn: noFormat})
}

func (p *printer) text(text, code string) string {
	sections := sectionsOf(code)
	return p.show(printJob{value: text, code: ";;;" + sections[len(sections)-1], isText: true})
}

const (
	digitsKept = 15  // the precision of a spreadsheet
	usualDay   = 100 // Excelize rounds differently up to 29 February 1900, a day that only spreadsheets have
)

// plain applies a plainFormat.
func (p *printer) plain(value, code string) string {
	number, err := strconv.ParseFloat(value, 64)
	date, clock, hasBoth := strings.Cut(code, " ")

	switch {
	case err != nil:
	case code == "" && len(value) <= digitsKept && strconv.FormatFloat(number, 'f', -1, 64) == value: // most numbers
		return value
	case hasBoth && date == dateFormat && number > usualDay && number < 1e6:
		// Excelize takes 0.1 ms for a time. Its day and its time of day repeat, so each comes from the cache.
		day, fraction, _ := strings.Cut(strconv.FormatFloat(number, 'G', digitsKept, 64), ".")
		if !strings.HasPrefix(fraction, "9999") { // which may round to the next day
			return p.plain(day, date) + " " + p.plain(fmt.Sprintf("%d.%s0", usualDay, fraction), clock)
		}
	}
	return cmp.Or(p.print(printJob{value: value, code: code, builtIn: noFormat}), value)
}

var (
	separatorOfDigits = regexp.MustCompile(`\d[.,]\d`)
	swappedSeparators = strings.NewReplacer(".", ",", ",", ".")
)

// shown applies the format of a number's cell.
func (p *printer) shown(value string, format *numberFormat) string {
	number, err := strconv.ParseFloat(value, 64)
	if err != nil {
		return ""
	}

	plain := p.plain(value, "")
	job := printJob{value: value, builtIn: cmp.Or(format.builtIn, noFormat)}

	if format.code != "" {
		var hasSign bool

		job.code, hasSign = sectionFor(format.code, number)
		job.code = spelledOut(job.code, plain)

		if hasSign {
			job.value = strings.TrimPrefix(value, "-")
			plain = strings.TrimPrefix(plain, "-")
		}
	}

	// A spreadsheet rounds 1.005 up, although its nearest float is a little smaller.
	_, decimals, _ := strings.Cut(plain, ".")
	if format.decimals > 0 && len(decimals) == format.decimals+1 && strings.HasSuffix(plain, "5") && !strings.Contains(plain, "E") {
		job.value = plain + "1"
	}

	text := p.show(job)
	if number < 0 && !strings.ContainsAny(text, "123456789") { // -0.00
		text = strings.TrimPrefix(text, "-")
	}

	if p.usesComma && format.hasSeparatorsOfLanguage() {
		return separatorOfDigits.ReplaceAllStringFunc(text, swappedSeparators.Replace)
	}
	return text
}

// Excelize takes _ and * for padding even in quotes, as in "SKU_"000. So they pass as noncharacters of Unicode.
var (
	quoted        = regexp.MustCompile(`"[^"]*"|\\.`)
	hidePadding   = strings.NewReplacer(`\_`, "\"\ufdd0\"", `\*`, "\"\ufdd1\"")
	hideInQuotes  = strings.NewReplacer("_", "\ufdd0", "*", "\ufdd1", `\`, "\ufdd2")
	revealPadding = strings.NewReplacer("\ufdd0", "_", "\ufdd1", "*", "\ufdd2", `\`)
)

// show prints a job with a format from the file.
func (p *printer) show(job printJob) string {
	job.code = quoted.ReplaceAllStringFunc(job.code, func(literal string) string {
		if literal[0] == '"' {
			return hideInQuotes.Replace(literal)
		}
		return hidePadding.Replace(literal)
	})
	return strings.TrimSpace(revealPadding.Replace(p.print(job)))
}

var (
	section   = regexp.MustCompile(`(?:"[^"]*"|[\\_*].|[^;])*;`)
	condition = regexp.MustCompile(`\[(<=|>=|<>|<|>|=) *(-?[\d.]+)\]`)
	general   = regexp.MustCompile(`(?i)"[^"]*"|\\.|general|G/\p{Lo}+|\?+`)
)

func sectionsOf(code string) []string {
	sections := section.FindAllString(code+";", -1)
	for n := range sections {
		sections[n] = strings.TrimSuffix(sections[n], ";")
	}
	return sections
}

// sectionFor chooses among the sections of a format, since Excelize ignores conditions and the section for zero.
// hasSign says that the section is for negative numbers, and so shows their sign in its own way.
func sectionFor(code string, number float64) (chosen string, hasSign bool) {
	sections := sectionsOf(code)
	if last := len(sections) - 1; last == 3 || strings.Contains(bare(sections[last]), "@") {
		sections = sections[:last] // that for text
	}

	implied := []string{"[>=0]", "[<0]"}
	if len(sections) > 2 {
		implied[0] = "[>0]"
	}

	for n, s := range sections {
		test := condition.FindStringSubmatch(s)
		isLast := n == len(sections)-1
		chosen = condition.ReplaceAllString(s, "")

		switch {
		case test != nil:
		case isLast, n >= len(implied):
			return chosen, n == 1 && !condition.MatchString(code)
		default:
			test = condition.FindStringSubmatch(implied[n])
		}

		limit, _ := strconv.ParseFloat(test[2], 64) // else 0
		if strings.Contains(test[1], []string{"<", "=", ">"}[cmp.Compare(number, limit)+1]) {
			return chosen, test[1] == "<" && limit <= 0 || test[1] == "<=" && limit < 0
		}
	}
	return "", false
}

// spelledOut gives General, or G/標準 in Japan, the decimals of a number: Excelize drops the text beside it, as in General" kg".
// It also removes the ? with which accounting formats pad their dash for zero.
func spelledOut(code, number string) string {
	_, decimals, _ := strings.Cut(number, ".")
	digits := strings.TrimSuffix("0."+strings.Repeat("0", len(decimals)), ".")

	return general.ReplaceAllStringFunc(code, func(token string) string {
		switch {
		case token[0] == 'g', token[0] == 'G':
			return digits
		case token[0] == '?' && number == "0" && !strings.ContainsAny(bare(code), "0#"):
			return ""
		}
		return token
	})
}
