package page_test

import (
	"regexp"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// campaignCode has more steps and calls than the page shows at first. A step in the middle fails, and so does the first call.
const campaignCode = `import time, valstorm

def execute(current_user, **kwargs):
    for n in range(50):
        try:
            valstorm.step(f"part {n}", lambda: 1 / (n - 12))
        except valstorm.StepFailed:
            valstorm.sleep(1)
    try:
        valstorm.call_each("greets", [{"name": name} for name in ["bad", *"ABCDEFGHIJK"]], name="greet all")
    except valstorm.CallsFailed:
        pass
`

// The page of a long run, and the list of runs, fold away what has gone well and never what has failed.
func TestALongRunShowsWhatHasFailed(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("Campaign"), Code: new(campaignCode)}))(t)
	must(c.RunFunction(patient(t), api.Call{ID: "Campaign", Wait: longest}))(t)
	u := visit(t, p, "/runs")
	u.sees("12 called runs, 1 failed")
	if u.shows("text", `name="K`) {
		t.Error("the list shows called runs before they are unfolded")
	}
	u.click("12 called runs")
	u.sees(`greets(name="bad")`, "All called runs")
	u.screenshot("list")
	u.phone()
	u.screenshot("list on a phone")
	u.desktop()
	u.choose("Status", "Failed")
	u.sees("1 run", `greets(name="bad")`)

	u.click("step “greet all”")
	u.sees("7 more steps", "part 12", "ZeroDivisionError", "14 more steps", "12 calls · 1 failed, 11 completed")
	u.until("each step has a bar, and those after the wait lie further right", `(([failed, calls], later) => later && calls &&
		document.querySelectorAll(".steps .track i").length === 31 && failed.offsetLeft < later.offsetLeft && later.offsetLeft <= calls.offsetLeft
		)(document.querySelectorAll(".steps .track i.bad"), document.querySelectorAll(".steps .track i")[6])`)
	u.screenshot("run")
	u.phone()
	u.screenshot("run on a phone")
	u.click("Earlier events")
	u.sees("an attempt started")
	if found := regexp.MustCompile(`attempt \d`).FindString(u.text()); found != "" {
		t.Errorf("the page says %q of a run that has only waited", found)
	}
}
