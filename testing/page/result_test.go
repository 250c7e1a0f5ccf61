package page_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestAListOfRecordsIsATable(t *testing.T) {
	const code = `def execute(current_user, **kwargs):
    return [{"customer": "<b>René</b>", "id": 2**64 + 1, "total": -20.0}, {"customer": "=1+1", "constructor": [1]}]`

	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("sales"), Code: new(code)}))(t)
	item := must(c.Items().Create(patient(t), api.ItemInput{Name: new("Sales"), Function: &api.RefInput{IDOrName: "sales"}, After: new("0s")}))(t)

	u := visit(t, p, "/items/"+item.ID)
	u.sees("2 rows")
	u.until("the cells are exact", `[...document.querySelectorAll(".cells td")].map(cell => cell.textContent).join() === "<b>René</b>,18446744073709551617,-20.0,,=1+1,,,[1]"`)
	u.fitsAPhone("result")

	const want = "\uFEFFcustomer,id,total,constructor\r\n<b>René</b>,'18446744073709551617,-20.0,\r\n'=1+1,,,[1]\r\n"
	if got := u.export("Sales.csv"); got != want {
		t.Errorf("the export is %q, want %q", got, want)
	}

	u.click("Show as JSON")
	u.sees(`"total": -20.0`)
}

func TestResultsAndSearchesNameFiles(t *testing.T) {
	const code = `import valstorm
def execute(current_user, table=False, **kwargs):
    valstorm.attach("ledger.csv", b"1")
    invoice = valstorm.attach("invoice.pdf", b"2")
    return [{"customer": "Ann", "invoice": invoice, "2027": 5}] if table else invoice`

	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("Billing"), Code: new(code)}))(t)
	must(c.RunFunction(patient(t), api.Call{ID: "Billing", Wait: "1m"}))(t)

	u := visit(t, p, "/runs?text=ledger")
	u.sees("Found in file name: ledger.csv", "the file “invoice.pdf”")
	u.click("Billing")
	u.sees("Copy link", "Show as JSON")
	u.until("the result names its file", `[...document.querySelectorAll("pre")].some(pre => pre.textContent === "the file “invoice.pdf”")`)
	u.screenshots("file")
	u.click("Show as JSON")
	u.sees("belfry_file")

	run := must(c.RunFunction(patient(t), api.Call{ID: "Billing", Data: []byte(`{"table":true}`), Wait: "1m"}))(t)
	u = visit(t, p, "/runs/"+run.ID)
	u.until("a cell names its file, and the year is last", `[...document.querySelectorAll(".cells td")].map(cell => cell.textContent).join() === "Ann,the file “invoice.pdf”,5"`)
}
