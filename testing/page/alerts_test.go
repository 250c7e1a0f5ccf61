package page_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestAFailureShowsItsPlaceAndItsMessages(t *testing.T) {
	p, c := startNode(t)
	code := "def execute(current_user, field, **lead):\n    lead[field]\n    lead['phone']\n"
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("import lead"), Code: &code}))(t)
	for _, data := range []string{`{"field": "email"}`, `{"field": "email"}`, `{"field": "<b>city</b>"}`, `{"field": "a", "a": 1}`} {
		must(c.RunFunction(patient(t), api.Call{ID: "import lead", Data: []byte(data)}))(t)
	}

	u := visit(t, p, "/")
	u.sees("'email' 2 runs", "'<b>city</b>' 1 run", "line 2, in execute", "KeyError: 'phone'", "line 3, in execute")
	u.screenshots("messages")
	u.click("'email'")
	u.sees("lead[field]")
}

func TestRenewAnOldTemplateAndAlertOnAnyFailure(t *testing.T) {
	p, c := startNode(t)
	code := "def execute(current_user, belfry_test=False, **data):\n    pass\n"
	old := must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("slack"), Code: &code, Env: &[]string{"SLACK_WEBHOOK_URL"}}))(t)

	u := visit(t, p, "/functions/"+old.ID)
	u.sees("This code differs from the template “Slack”")
	u.screenshots("differs")
	u.click("Load the current template")
	u.sees("Not saved yet")
	u.click("Save the code")
	u.hears("Version 2 is saved")

	u.click("Rules")
	u.click("Tell us when anything fails")
	u.find("control", "Send a test") // the form has chosen slack
	u.fill("Only if", "event.name != 'test'")
	u.screenshots("starter")
	u.click("Test")
	u.sees("It would run slack")
	u.click("Create")
	u.sees("When any schedule, item or direct run fails and event.name != 'test', run slack, at most once an hour.")
}

func TestTheSecretsOfAServiceFollowTheNameOfItsFunction(t *testing.T) {
	p, c := startNode(t)
	u := visit(t, p, "/functions")
	u.click("New function")
	u.click("HTTP service")
	u.fill("Name", "send invoice")
	u.sees("It reads SEND_INVOICE_URL, SEND_INVOICE_SECRET from the secrets")
	u.screenshots("service")
	u.click("Create")
	u.hears("send invoice is saved")
	u.find("control", "Set SEND_INVOICE_URL")
	u.screenshots("service-saved")

	f := must(c.Functions().Get(patient(t), "send invoice"))(t)
	if !strings.Contains(f.Code, `URL = "SEND_INVOICE_URL"`) || f.RunsPerWorker != 500 || f.Isolation != "shared" {
		t.Errorf("the function is %+v", f.FunctionSpec)
	}
}
