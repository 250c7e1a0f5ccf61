package page_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestAVariableIsStoredShownChangedAndDeleted(t *testing.T) {
	p, c := startNode(t)
	code := "def execute(current_user, **kwargs):\n    pass\n"
	f := must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("invoice"), Code: &code, Env: &[]string{"SHOP_*", "DEBUG?"}}))(t)

	u := visit(t, p, "/secrets")
	u.sees("SHOP_* matches no secret and no variable")
	must(c.SetSecret(patient(t), api.SecretSet{Name: "SHOP_KEY", Value: firstKey}))(t)
	u.click("New variable")
	u.fill("Name", "SHOP_URL")
	u.fill("Value", "https://shop.example/one\n")
	u.click("Store the variable")
	u.sees("https://shop.example/one", "SHOP_KEY")

	u.click("Edit SHOP_URL")
	u.until("the value has lost its line break", `document.querySelector("dialog textarea")?.value === "https://shop.example/one"`)
	u.fill("Value", "https://shop.example/two")
	u.click("Store the variable")
	u.sees("https://shop.example/two")
	u.screenshots("list")

	u.click("New secret")
	u.fill("Name", "SHOP_URL")
	u.fill("Value", secondKey)
	u.click("Store the secret")
	u.seesError("name", "A variable SHOP_URL exists")
	u.find("control", "Override the variable")

	u = visit(t, p, "/functions/"+f.ID)
	u.click("Settings")
	u.sees("A stored variable", "A stored secret")
	u.screenshot("settings")

	u = visit(t, p, "/secrets")
	u.click("Delete the variable SHOP_URL")
	u.sees("It is used by invoice")
	u.click("Delete it anyway")
	u.hears("SHOP_URL is deleted")
}
