package page_test

import (
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/wait"
)

const mailCode = `def execute(current_user, to, text, copies=1, belfry_test=False, **kwargs):
    return {"to": to, "text": text}
`

// stepFold returns a script for the fold of a step. The first step has the number 1.
func stepFold(step int) string {
	return fmt.Sprintf(`document.querySelector('[aria-label="Step %d"] > details')`, step)
}

func (u *user) unfoldStep(step int) {
	u.t.Helper()
	u.until(fmt.Sprintf("step %d is unfolded", step), fmt.Sprintf(`(fold => fold && (fold.open = true))(%s)`, stepFold(step)))
}

// hasErrorAt waits until an element contains an error with a text.
func (u *user) hasErrorAt(selector, text string) {
	u.t.Helper()
	u.until(fmt.Sprintf("%s has the error %q", selector, text),
		fmt.Sprintf(`!!document.querySelector(%q)?.textContent.includes(%q)`, selector+" .error", text))
}

// chooseBranch chooses under "Run this step" of the step with an id.
func (u *user) chooseBranch(id int, words string) {
	u.t.Helper()
	u.until(fmt.Sprintf("the step %d offers %q", id, words), fmt.Sprintf(`(list => (option => !!option && user.set(list.name, option.value))(
		[...list?.options ?? []].find(option => option.text === %q)))(document.querySelector("[name=step-%d-branch]"))`, words, id))
}

func TestTheFormOfAnAutomationFoldsWhatIsOptional(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("mail"), Code: new(mailCode)}))(t)
	drip := createAutomation(t, c, `{"name": "Drip", "description": "Reminds once", "steps": [
		{"name": "hello", "function": "mail", "data": {"to": "ada", "text": "Hello", "copies": 2}, "when": "data.on", "continue_on_error": true},
		{"name": "reply", "wait": {"signal": ["replied"], "timeout": "2h", "by": ["ada"]}},
		{"name": "reminder", "when": "steps.reply.timed_out", "function": "mail", "data": {"to": "ada", "text": "Any news?"}}]}`)

	u := visit(t, p, "/automations/"+drip.ID+"?edit=1")
	u.find("field", "text")
	u.sees("data: copies; only if data.on; continues if it fails", "ada (no such user)", "description: Reminds once")
	u.screenshots("folded")

	var labels string
	u.evaluate(`[...document.querySelectorAll("main form :is(input, select, textarea)")].filter(field => field.checkVisibility())
		.map(field => field.ariaLabel ?? field.closest("label").firstChild.textContent).join(", ")`, &labels)
	const want = "Name, Name of the step, What it does, What runs, to, text, Name of the step, What it does, Signals, For at most, Who may answer, " +
		"Name of the step, What it does, Run this step, What runs, to, text"
	if labels != want {
		t.Errorf("the form shows the fields %q, want %q", labels, want)
	}

	// The node refuses a required field.
	u.fill("to", "{{ data.email")
	u.click("Save")
	u.until("the error stands at the required data", `document.querySelector('[aria-label="Step 1"] > .data-rows .error')?.textContent.includes("has no }}")`)
	u.hasFocus(`[aria-label="Step 1"] [data-name=to] textarea`, "")
	u.until("step 1 stays folded, with one error", "!"+stepFold(1)+`.open && document.querySelectorAll(".error").length === 1`)
	u.fill("to", "ada")

	// The node refuses a folded field.
	u.unfoldStep(2)
	u.fill("Approvers from the data", "adda")
	u.click("Save")
	u.sees("“adda” is not an expression")
	u.fill("Approvers from the data", "{{ data.boss")
	u.click("More answered by")
	u.until("step 2 is folded", "!"+stepFold(2)+".open")
	u.click("Save")
	u.hasFocus("[name=step-1-by_expression]", "")
	u.fill("Approvers from the data", "{{ max(data.a, data.b) }}")

	// The browser refuses a folded field.
	u.click("More data: copies")
	u.fill("copies", "many")
	u.click("More data: copies")
	u.until("step 1 is folded", "!"+stepFold(1)+".open")
	u.click("Save")
	u.hasFocus("[data-name=copies] textarea", "")

	// The node refuses a folded parameter.
	u.choose("Type of copies", "automatic")
	u.fill("copies", "{{ data.copies")
	u.click("More data: copies")
	u.until("step 1 is folded", "!"+stepFold(1)+".open")
	u.click("Save")
	u.until("the error stands in the open fold", stepFold(1)+`.open && !!`+stepFold(1)+`.querySelector(".error")`)
	u.fill("copies", "3")

	u.fill("to", "bob")
	u.click("Save")
	u.hears("Drip is saved")

	const data = `{"to":"bob","text":"Hello","copies":3}`
	steps := must(c.Automations().Get(patient(t), drip.ID))(t).Steps
	if got := steps[0].Data; string(got) != data {
		t.Errorf("the step has the data %s, want %s", got, data)
	}
	if got := steps[1].Wait.By; !slices.Equal(got, []string{"ada", "{{ max(data.a, data.b) }}"}) {
		t.Errorf("the approvers are %q", got)
	}
}

// A user puts an approval before a stored step, and adds another step. A refusal skips both.
func TestADeclinedRequestIsNotCarriedOut(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	refund := createAutomation(t, c, `{"name": "Refund", "steps": [{"name": "pay", "function": "greets"}]}`)

	u := visit(t, p, "/automations/"+refund.ID+"?edit=1")
	u.click("Add a wait")
	u.hasFocus("[name=step-1-name]", "")
	u.write("lead")
	u.unfoldStep(2)
	u.click("Move up step 2")
	u.click("Add a wait")
	u.hasFocus("[name=step-2-name]", "")
	u.write("rest")
	u.choose("What it does", "Wait for a signal")
	u.fill("Signals", "declined, approved")
	u.fill("How long", "1d")
	u.fillTime("step-2-when", "1 > 0") // it does not replace the default
	u.choose("Who may answer", "admin")
	u.find("control", "Remove admin")
	u.screenshots("approval")
	u.click("Save")
	u.hears("Refund is saved")

	run := must(c.RunAutomation(patient(t), api.Call{ID: refund.ID}))(t)
	u.run(chromedp.Navigate("http://" + p.HTTP + "/runs/" + run.ID))
	u.click("Send “declined”…")
	u.click("Send")
	u.sees("steps.lead.result == 'approved' is false")

	steps := must(c.GetRun(patient(t), run.ID))(t).Steps
	if len(steps) != 3 || steps[1].Status != api.Skipped || steps[2].Status != api.Skipped {
		t.Errorf("the steps are %+v, want two skipped ones after the wait", steps)
	}

	u.run(chromedp.Navigate("http://" + p.HTTP + "/automations/" + refund.ID + "?edit=1"))
	u.click("Remove step 3")
	u.choose("Run this step", "always")
	u.click("Save")
	u.hasFocus("[name=step-1-branch]", "")
	u.sees(`no step reads the answer to "lead", so "declined" and "approved" would do the same: choose an answer under “Run this step”`)

	// The step's own condition applies as well, and the form shows both apart again.
	u.choose("Run this step", "if “lead” got the signal “approved”")
	u.fillTime("step-1-when", "data.amount > 0 or data.vip")
	u.click("Save")
	u.sees("Last runs", "if “lead” got the signal “approved” and if")
	if got := must(c.Automations().Get(patient(t), refund.ID))(t).Steps[1].When; got != "steps.lead.result == 'approved' and (data.amount > 0 or data.vip)" {
		t.Errorf("the step has the condition %q, want the answer and its own", got)
	}
	u.click("Change")
	u.sees("only if data.amount > 0 or data.vip")

	// The branch follows the name of its wait. After other signals, the user must choose again.
	u.fill("Name of the step", "boss")
	u.click("Save")
	u.sees("Last runs", "if “boss” got the signal “approved” and if")
	u.click("Change")
	u.fill("Signals", "abgelehnt, genehmigt")
	u.click("Save")
	u.hasErrorAt(".field:has([name=step-1-branch])", "Choose after which answer")
	u.chooseBranch(1, "if “boss” got the signal “genehmigt”")

	// A new step has no default without a known word of consent.
	u.click("Add a wait")
	u.fillTime("step-2-name", "rest")
	u.fillTime("step-2-for", "1d")
	u.click("Save")
	u.hasErrorAt(".field:has([name=step-2-branch])", "Choose after which answer")
	u.chooseBranch(2, "always")
	u.click("Save")
	u.sees("Last runs")
}

// Only large amounts need a second approval. A small one is paid without it, but not after the first one was declined.
func TestAStepFollowsAnApprovalThatWasNotAsked(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	refund := createAutomation(t, c, `{"name": "Refund", "steps": [
		{"name": "lead", "wait": {"signal": ["approved", "declined"]}},
		{"name": "boss", "when": "steps.lead.result == 'approved' and (data.amount > 1000)", "wait": {"signal": ["approved", "declined"], "by": ["admin"]}}]}`)

	u := visit(t, p, "/automations/"+refund.ID+"?edit=1")
	u.click("Add a step")
	u.fillTime("step-2-name", "pay")
	u.choose("What runs", "greets")
	u.click("Save")
	u.hasErrorAt(".field:has([name=step-2-branch])", "Choose after which answer")
	u.chooseBranch(2, "if “boss” got “approved”, or was not asked")
	u.click("Save")
	u.sees("Last runs", "if “boss” got “approved”, or was not asked")

	for answer, want := range map[string]api.Status{"approved": api.Completed, "declined": api.Skipped} {
		run := must(c.RunAutomation(patient(t), api.Call{ID: refund.ID, Data: []byte(`{"amount": 5}`)}))(t)
		u.run(chromedp.Navigate("http://" + p.HTTP + "/runs/" + run.ID))
		u.click("Send “" + answer + "”…")
		u.click("Send")
		wait.Until(t, "the run completes", func() bool { return must(c.GetRun(patient(t), run.ID))(t).Status == api.Completed })

		if got := must(c.GetRun(patient(t), run.ID))(t).Steps[2].Status; got != want {
			t.Errorf("after %q the payment is %s, want %s", answer, got, want)
		}
	}

	// The note about a waiting run uses the words of the web UI.
	run := must(c.RunAutomation(patient(t), api.Call{ID: refund.ID, Data: []byte(`{"amount": 5}`)}))(t)
	u.run(chromedp.Navigate("http://" + p.HTTP + "/runs/" + run.ID))
	u.sees("Send “approved”…")
	u.run(chromedp.Navigate("http://" + p.HTTP + "/automations/" + refund.ID + "?edit=1"))
	u.fill("Name of the step", "team lead")
	u.click("Save")
	u.sees("rerun it and keep the finished steps", "if “boss” got “approved”, or was not asked")
}

// Somebody fills in the parameters of a step, forgets one and is warned. The link that the step sends leads to the
// approval. After a refusal, the page says why the payment was skipped.
func TestAStepOffersTheParametersOfItsFunction(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("mail"), Code: new(mailCode)}))(t)
	refund := createAutomation(t, c, `{"name": "Refund", "steps": [
		{"name": "ask", "function": "mail", "data": {"copies": 2}}, {"name": "answer", "wait": {"signal": ["approved", "declined"]}},
		{"name": "cool off", "wait": {"for": "1h"}}, {"name": "pay day", "when": "steps.answer.result == 'approved'", "wait": {"until": "{{ data.due }}"}}]}`)
	u := visit(t, p, "/automations/"+refund.ID+"?edit=1")
	u.unfoldStep(1)
	u.sees("copies (optional)", "The number 2")
	if u.shows("field", "belfry_test") {
		t.Error("the form offers belfry_test")
	}
	for _, c := range []struct{ typed, stored, hint string }{
		{"false", "false", "The value false"},
		{"null", "null", "The value null"},
		{"20 ", "20", "The number 20"},
		{`"20"`, `"20"`, "A string"},
		{"1.10", `"1.10"`, "A string"},
		{"12345678901234567890", `"12345678901234567890"`, "A string"},
		{"[1]", "[1]", "JSON"},
		{"{{ data.a }} ", `"{{ data.a }}"`, "The value of the expression"},
		{"{{ data.a }} {{ data.b }} ", `"{{ data.a }} {{ data.b }} "`, "A string"},
	} {
		u.fill("to", c.typed)
		u.until(fmt.Sprintf("%q stays in the field, and means %s", c.typed, c.stored), fmt.Sprintf(`(field => field.value === %q && field.closest(".field").innerText.includes(%q) &&
			JSON.stringify(JSON.parse(document.querySelector("[name=step-0-data]").value).to) === %q)(document.querySelector(".grows"))`, c.typed, c.hint, c.stored))
	}
	u.fill("to", "007")
	u.fill("How long", "{{ data.seconds }}s")
	u.choose("Who may answer", "admin")
	u.click("a day before")
	u.screenshot("form")
	u.click("Save")
	u.hasErrorAt(".field:has([name=step-2-branch])", "“cool off” runs after any answer")
	u.click("Save anyway")
	u.sees(`the function mail needs "text"`, "{{ data.seconds }}s", "a day before {{ data.due }}")
	u.screenshot("warning")

	u.click("Change")
	u.phone()
	u.fill("text", "{{ run.link }}")
	u.screenshot("form on a phone")
	u.click("Save")
	u.click("Save anyway")
	u.sees("Last runs", "007", "{{ run.link }}", "{{ data.seconds }}s", "from admin")
	const want = `{"copies":2,"to":"007","text":"{{ run.link }}"}`
	if got := must(c.Automations().Get(patient(t), refund.ID))(t).Steps[0].Data; string(got) != want {
		t.Errorf("the step has the data %s, want %s", got, want)
	}
	if u.shows("text", `needs "text"`) {
		t.Error("the page still warns of a parameter that the step has now")
	}

	run := must(c.RunAutomation(patient(t), api.Call{ID: refund.ID, Data: []byte(`{"seconds": 0, "due": "2100-01-02T00:00:00Z"}`)}))(t)
	u.click("Refund")
	u.sees("Send “approved”…")
	var mail struct {
		Text string `json:"text"`
	}
	if err := json.Unmarshal(must(c.GetRun(patient(t), run.ID))(t).Steps[0].Result, &mail); err != nil || !strings.HasSuffix(mail.Text, run.ID) {
		t.Fatalf("the mail says %q (%v), want the link of the run", mail.Text, err)
	}
	u.run(chromedp.Navigate(mail.Text))
	u.click("Send “declined”…")
	u.click("Send")
	u.sees("steps.answer.result == 'approved' is false", `the signal "declined"`)
	u.screenshot("skipped on a phone")
	u.desktop()
	u.screenshot("skipped")
}
