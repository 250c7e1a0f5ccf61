package page_test

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestFormsGiveCodeNoMask(t *testing.T) {
	p, c := startNode(t)
	must(c.SetSecret(patient(t), api.SecretSet{Name: "API_KEY", Value: "example-key-4f9a27c1"}))(t)

	code := "def execute(current_user, **kwargs):\n    return f\"it has {len(kwargs['key'])} letters\"\n"
	f := must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("counts"), Code: &code}))(t)

	data := jsontext.Value(`{"key": "example-key-4f9a27c1"}`)
	must(c.RunFunction(patient(t), api.Call{ID: "counts", Data: data, Wait: longest}))(t)

	u := visit(t, p, "/functions/"+f.ID)
	u.click("Use the data of the last run")
	u.click("Run Ctrl")
	u.sees("it has 20 letters")

	for page, create := range map[string][]string{
		"/items/":     {"item", "create", "--in", "1d"},
		"/schedules/": {"trigger", "create", "--cron", "0 9 1 1 *"},
	} {
		out, problem, _ := p.Belfry(append(create, "--name", "original", "--function", "counts", "--data", string(data), "-o", "json")...)

		var original struct {
			ID string `json:"id"`
		}
		if json.Unmarshal([]byte(out), &original) != nil {
			t.Fatal(problem)
		}

		u := visit(t, p, page+original.ID+"?copy=1")
		u.fill("Name", "copy")
		u.click("Create")
		u.sees("A copy does not get the secrets of its original")

		u.fill("Data", string(data))
		u.click("Create")
		u.sees("copy is scheduled")
	}
}
