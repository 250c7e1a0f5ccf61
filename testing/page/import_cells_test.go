package page_test

import (
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/belfryhq/belfry/node/api"
)

// refundsWorkbook was typed day first into a spreadsheet that expects the month first.
func refundsWorkbook(t *testing.T) string {
	const sheet, april3 = "Sheet1", 72778
	book := excelize.NewFile()

	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	for at, row := range map[string][]any{
		"A1": {"Date", "Time", "Invoice", "Refund"},
		"A2": {"25/03/2099", "09:00 - 10:30", 7, "no"},
		"A3": {april3, "11:00", 8, "yes"},
		"A4": {"26/03/2099", "11:00", 9, "n/a"},
		"A5": {"27/03/2099", "11:00", nil, "no"},
		"A6": {"25/03/2020", "11:00", 11, "no"},
	} {
		check(book.SetSheetRow(sheet, at, &row))
	}

	check(book.SetCellFormula(sheet, "C5", "C4+1"))
	check(book.SetCellStyle(sheet, "A3", "A3", must(book.NewStyle(&excelize.Style{CustomNumFmt: new("mm/dd/yyyy")}))(t)))
	check(book.SetCellStyle(sheet, "C2", "C6", must(book.NewStyle(&excelize.Style{CustomNumFmt: new(`"INV-"0000`)}))(t)))
	return must(book.WriteToBuffer())(t).String()
}

func TestAnImportTakesWhatTheCellsShow(t *testing.T) {
	p, c := startNode(t)
	code := "def execute(current_user, invoice: str, refund: bool, **kwargs):\n    pass\n"
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("refund"), Code: &code}))(t)

	u := visit(t, p, "/items")
	u.click("Import…")
	u.upload("CSV or Excel file", "refunds.xlsx", refundsWorkbook(t))
	u.choose("What runs", "refund")
	u.choose("Time zone", "UTC")
	u.sees(`"04/03/2099 11:00" is stored as 3 April`)

	u.choose("Order of day and month", "Day first")
	u.sees("is read as 4 March", `"n/a" for refund is not a bool`, "a formula was never calculated", `"25/03/2020 11:00" is more than a day ago`)
	u.click("Import 2 items")
	u.sees("Imported 2 items")

	var got []string
	for _, item := range must(c.Items().List(patient(t), api.ItemList{}))(t).Records {
		got = append(got, item.RunDateTime.String()[:len("2099-03-04T11:00")]+" "+string(item.Data))
	}

	for _, want := range []string{`2099-03-25T09:00 {"invoice":"INV-0007","refund":false}`, `2099-03-04T11:00 {"invoice":"INV-0008","refund":true}`} {
		if all := strings.Join(got, "\n"); !strings.Contains(all, want) {
			t.Errorf("got %s, want %s", all, want)
		}
	}
}
