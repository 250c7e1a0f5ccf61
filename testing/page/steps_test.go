package page_test

import (
	"encoding/json/v2"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

const approvalCode = `import valstorm

def pay(answer):
    print("paying, as", answer.user, "said", answer.data["note"])
    raise ValueError("the bank is closed")

def execute(current_user, **kwargs):
    valstorm.step("ask", print, "<b>may we pay?</b>")
    answer = valstorm.wait_for("approved", "declined", timeout="2d")
    valstorm.sleep("3d")
    valstorm.step("pay", pay, answer)
`

func createAutomation(t *testing.T, c *client.Client, text string) api.Automation {
	t.Helper()
	var in api.AutomationInput
	if err := json.Unmarshal([]byte(text), &in); err != nil {
		t.Fatal(err)
	}
	return must(c.Automations().Create(patient(t), in))(t)
}

// A manager finds the run that waits, approves it, and skips its next wait. Its last step fails, and runs again without
// another approval.
func TestApproveARunThatWaits(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("Refund"), Code: new(approvalCode)}))(t)
	must(c.RunFunction(patient(t), api.Call{ID: "Refund"}))(t)
	u := visit(t, p, "/")
	u.sees("waiting for “approved” or “declined” until", "1 waiting", "0 upcoming")
	u.screenshot("timeline")
	u.click("Runs")
	u.choose("Status", "Waiting")
	u.sees("1 run", "waiting for “approved”")
	u.screenshot("runs")
	u.click("Refund")
	u.sees("Waiting for “approved”", "<b>may we pay?</b>")
	u.screenshot("waits")
	u.click("Send “approved”…")
	u.fill("Note", "fine")
	u.press("Enter")
	u.sees("Waiting until", "got “approved”")
	u.click("Skip the wait…")
	u.sees("as if the wait had timed out")
	u.click("Skip the wait")
	u.sees("4 steps, 1 failed", "paying, as admin said fine", "<b>may we pay?</b>", "got the signal “approved”", "the step “pay” failed")
	u.click("Details of pay")
	u.sees("Beginning of its output")
	u.screenshot("failed step")
	if u.shows("field", "Attempt") {
		t.Error("the page offers the output by attempts, want one output")
	}
	u.click("Rerun…")
	u.sees("Keep the finished steps")
	u.fill("Data", `{"amount": 7000}`)
	u.sees("people have answered for the earlier data")
	u.choose("Its steps", "Keep the finished steps, and continue where it failed")
	u.sees("are those for the earlier data")
	u.screenshot("other data")
	u.click("Rerun")
	u.sees("Rerun of", "kept from the earlier run", "(for the earlier run): fine", "4 steps, 1 failed")
}

// Somebody who writes no Python makes an automation, corrects it where the error stands, runs it and schedules it. A change
// keeps all that it does not touch.
func TestMakeAnAutomationAndRunIt(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	u := visit(t, p, "/automations?new=1")
	u.fill("Name", "Welcome")
	u.fill("Name of the step", "hello")
	u.choose("What runs", "greets")
	u.click("More")
	u.fill("Data", `{"name": "{{ steps.reply.result.data }}"}`)
	u.click("Add a wait")
	u.until("the name of the new step has the focus", `document.activeElement.name === "step-1-name"`)
	u.write("reply")
	u.until("the new step waits for a signal", call("set", "step-1-does", "signal"))
	u.fill("Signals", "replied")
	u.click("Create")
	u.until("the error stands at the data of the first step", `document.querySelector(".field:has([name=step-0-data]) .error")?.textContent.includes("no step before this one")`)
	u.screenshot("error")
	u.unfoldStep(2)
	u.click("Move up step 2")
	u.click("Create")
	u.click("Run…")
	u.sees("Run Welcome?")
	u.click("Run")
	u.click("Send “replied”…")
	u.click("More")
	u.fill("Data", `"Ann"`)
	u.press("Enter")
	u.sees(`"greeted": "Ann"`, "step “hello”")
	u.screenshot("run")
	u.until("the step links to its run", `document.querySelector('.steps a[href^="/runs/"]')`) // at first, it links to a list
	u.click("hello")
	u.sees("the step “hello” of Welcome", "hello Ann")

	before := createAutomation(t, c, `{"name": "All fields", "steps": [
		{"name": "a", "automation": "Welcome", "data": {"id": 12345678901234567890}, "each": "data.list", "when": "data.on", "continue_on_error": true,
		 "retry": {"max_attempts": 3, "backoff": "5s", "multiplier": 1.5, "max_backoff": "1h"}, "timeout": "2m"},
		{"name": "b", "wait": {"signal": ["yes", "no"], "timeout": "3d"}}, {"name": "c", "wait": {"until": "{{ data.due }}"}},
		{"name": "d", "wait": {"for": "1h"}}, {"name": "e", "function": "greets"}]}`)
	u.click("Automations")
	u.click("All fields")
	u.screenshot("automation")
	u.click("Change")
	u.click("Remove step 5")
	u.screenshot("form")
	u.click("Save")
	u.sees("“c”, “d” run after any answer")
	u.click("Save anyway")
	u.sees("changed step “e”: removed")
	after := must(c.Automations().Get(patient(t), before.ID))(t)
	if got, want := string(must(json.Marshal(after.Steps))(t)), string(must(json.Marshal(before.Steps[:4]))(t)); got != want {
		t.Errorf("the steps are\n%s, want\n%s", got, want)
	}
	must(c.Automations().Update(patient(t), api.AutomationInput{ID: before.ID, Description: new("its waits are still valid")}))(t)
	u.sees("its waits are still valid")
	u.click("Schedule it")
	u.fill("Name", "Each day")
	u.until("the automation is chosen", `document.querySelector("[name=function]").value === "`+before.ID+`"`)
	u.click("Create")
	u.sees("Last runs", "All fields")
}
