package page_test

import (
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestTheListOfFunctionsSortsByHealth(t *testing.T) {
	p, c := startNode(t)
	for name, fails := range map[string][]bool{"archive": nil, "busy": {false, false, false, true}, "crashing": {true}} {
		must(c.Functions().Create(patient(t), api.FunctionInput{Name: &name, Code: new("def execute(current_user, fail, **rest):\n    assert not fail\n")}))(t)
		for _, fail := range fails {
			must(c.RunFunction(patient(t), api.Call{ID: name, Data: fmt.Appendf(nil, `{"fail":%t}`, fail), Wait: longest}))(t)
		}
	}

	u := visit(t, p, "/functions")
	seesOrder := func(want string) {
		t.Helper()
		u.until("the order is "+want, fmt.Sprintf(`[...document.querySelectorAll("main [data-row]")].map(a => a.textContent).join(" ") === %q`, want))
	}
	u.sees("25 %", "100 %", "before: 0")
	seesOrder("archive busy crashing")

	u.click("Failure rate")
	seesOrder("crashing busy archive")
	u.screenshot("desktop")

	u.phone()
	u.choose("Order", "Most runs first")
	seesOrder("busy crashing archive")
	u.screenshot("phone")

	u.desktop()
	u.click("25 %")
	u.until("the rate opens the failed run", `document.querySelector("main h1 + .soft")?.textContent === "1 run"`)

	// The runs may fall into two bars, so each bar is compared with its own label.
	u.click("Timeline")
	u.until("each bar is as red as its runs failed", `(parts => parts.length === 2 && parts.every(red => {
		const [, runs, failed] = red.parentNode.ariaLabel.match(/(\d+) runs?, (\d+) failed/)
		return Math.abs(red.height.baseVal.value / red.previousSibling.height.baseVal.value - failed / runs) < 0.01
	}))([...document.querySelectorAll(".tl rect.failed")])`)
	u.screenshot("timeline")
}
