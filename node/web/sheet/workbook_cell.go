package sheet

import (
	"bytes"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
)

// The rows of Excelize have only strings, so marks in the XML tell what a cell is. They are noncharacters of Unicode.
const (
	textMark    = "\ufdd0" // tells the text 1.200 from the number 1.2
	formulaMark = "\ufdd1" // of a formula whose stored value is only a stand-in
)

// exactMax is the first whole number that has more digits than a workbook keeps.
const exactMax = 1e15

var (
	storedNumber  = regexp.MustCompile(`^-?\d+(\.\d+)?([eE][+-]?\d+)?$`)
	storedClock   = regexp.MustCompile(`^\d\d:\d\d$`)
	formulaErrors = []string{"#N/A", "#VALUE!", "#REF!", "#DIV/0!", "#NAME?", "#NUM!", "#NULL!", "#SPILL!", "#CALC!"}
)

func markCells(book *excelize.File) {
	marks := [][2]string{{"</t>", textMark + "</t>"}, {"</x:t>", textMark + "</x:t>"}} // the second is of Microsoft's SDK

	// Libraries that write formulas do not calculate them, and ask the spreadsheet to.
	if calculation := book.WorkBook.CalcPr; calculation != nil && calculation.FullCalcOnLoad != nil && *calculation.FullCalcOnLoad {
		const marked = "</f><v>" + formulaMark
		marks = append(marks, [2]string{"</f><v>", marked}, [2]string{"</f><v/>", marked + "</v>"}, [2]string{"</f><v />", marked + "</v>"})
	}

	for name, content := range book.Pkg.Range {
		xml, _ := content.([]byte)
		for _, mark := range marks {
			if bytes.Contains(xml, []byte(mark[0])) {
				xml = bytes.ReplaceAll(xml, []byte(mark[0]), []byte(mark[1]))
				book.Pkg.Store(name, xml)
			}
		}
	}
}

func workbookCell(value string) cell {
	text := strings.TrimSpace(strings.ReplaceAll(value, textMark, ""))

	switch {
	case value == "", strings.Contains(value, textMark):
		return cell{text: text}
	case strings.Contains(value, formulaMark):
		return cell{text: "=", fault: "a formula was never calculated: open the workbook in a spreadsheet, recalculate it, and save it"}
	case slices.Contains(formulaErrors, text):
		return cell{text: text, fault: "a formula has the error " + text + ": correct it"}
	case !storedNumber.MatchString(text):
		return cell{text: text, isClock: storedClock.MatchString(text)}
	}

	if number, err := strconv.ParseFloat(text, 64); err == nil && math.Abs(number) >= exactMax {
		text = strconv.FormatFloat(number, 'E', -1, 64) // zeros would hide that digits are lost
	}
	return cell{text: text, isNumber: true}
}
