package page_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestThePageOfAFunctionNamesItsCallers(t *testing.T) {
	p, c := startNode(t)
	const head = "import valstorm\ndef execute(current_user, **kwargs):\n    "
	mail := must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("mail"), Code: new(head + "pass")}))(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("campaign"), Code: new(head + "valstorm.call('mail')")}))(t)

	u := visit(t, p, "/functions/"+mail.ID)
	u.sees("1 function", "campaign", "its code names it")

	u.click("Settings")
	u.click("Delete mail…")
	u.sees("campaign may still call it")
}
