package page_test

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestAnInvitationTakesAPersonsName(t *testing.T) {
	n := startClosed(t)
	u := visit(t, n.Process, "/users")
	u.logIn(api.Admin, n.token)

	u.click("Invite…")
	u.fill("Name", "李明")
	u.click("Create the link")
	u.sees("add the name in Latin letters")

	for name, id := range map[string]string{"ann.lee": "ann-lee", " Łukasz  O’Weiß ": "lukasz-oweiss", "ci_bot--2": "ci_bot--2"} {
		u.fill("Name", name)
		u.sees("logs in as " + id + ".")
	}

	u.fill("Name", "Zoë Lee")
	u.click("Create the link")
	u.secret()
	u.sees("zoe-lee Zoë Lee")

	// Another spelling gives no link to the first person's account.
	u.click("Invite…")
	u.fill("Name", "zoe.lee")
	u.click("Create the link")
	u.sees("zoe-lee exists")
	u.click("Cancel")

	u.logOut()
	u.logIn("Zoë Lee", n.ask("user.token_create", `{"id": "zoe-lee", "name": "test"}`).Token)
	u.sees("zoe-lee viewer")
}

func TestASubjectWithASpaceIsNotSplit(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	rule := createRule(t, c, `{"name": "Follow up", "subject": ["lead", "deal"], "key": "k", "again": "replace", "function": "greets"}`)

	u := visit(t, p, "/rules/"+rule.ID+"?edit=1")
	u.fill("With the subject", "lead created")
	u.click("Save")
	u.sees("write “lead.created” for one subject")

	u.fill("With the subject", "lead, a.b,c.d e.*")
	u.fill("Unless this comes first", "crm.lead closed")
	u.click("Save")
	u.sees("write “crm.lead.closed” for one subject")

	u.fill("Unless this comes first", "won\nlost")
	u.click("Save")
	u.hears("Saved")

	saved := must(c.Rules().Get(patient(t), rule.ID))(t)
	want := []string{"lead", "a.b", "c.d", "e.*"}
	if !slices.Equal(saved.Subject, want) || len(saved.CancelOn) != 2 {
		t.Errorf("the rule has the subjects %q and the cancels %v, want %q and two", saved.Subject, saved.CancelOn, want)
	}
}

func TestASearchFindsANameWithAnEqualsSign(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	for name, data := range map[string]string{"Offer plan=pro": `{}`, "Invoice": `{"plan": "pro"}`, "Both plan=pro": `{"plan": "pro"}`, "Other": `{}`} {
		must(c.Items().Create(patient(t), api.ItemInput{Name: &name, Function: &api.RefInput{IDOrName: "greets"}, After: new("1ms"), Data: []byte(data), Wait: longest}))(t)
	}

	u := visit(t, p, "/")
	for page, noun := range map[string]string{"Scheduled items": "items", "Runs": "runs"} {
		u.click(page)
		u.sees("4 " + noun)
		u.fill("Name or any text", "plan=pro")
		u.sees("3 found in 4 searched", "Found in name", "Found in data.plan", "Offer plan=pro", "Invoice")
		u.screenshot(noun)
		u.click("Search only names")
		u.sees("2 " + noun)
	}
}
