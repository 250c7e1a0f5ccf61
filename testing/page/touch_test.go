package page_test

import (
	"testing"

	"github.com/chromedp/cdproto/emulation"

	"github.com/belfryhq/belfry/node/api"
)

func TestEnterBeginsANewLineOnAPhone(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("remind"), Code: new(remindCode)}))(t)

	u := visit(t, p, "/items?new=1")
	u.phone()
	u.send(emulation.SetTouchEmulationEnabled, emulation.SetTouchEmulationEnabledParams{Enabled: true})
	u.choose("What runs", "remind")

	u.fill("email", "ann@example.com")
	u.press("Enter")
	u.fill("first_name", "Ann")
	u.press("Enter")
	u.write("Marie")

	u.click("JSON")
	u.until("only the text with two lines has a break", `[...document.querySelectorAll("textarea")].some(({ value }) =>
		value.includes('"ann@example.com"') && value.includes('"Ann\\nMarie"'))`)
}
