package page_test

import (
	"strings"
	"testing"
)

func TestTheAuditShowsWhatDiffers(t *testing.T) {
	long := strings.Repeat("x", 200)
	changes := []struct{ key, before, after, shown string }{
		{"account", `{"id": "main", "iban": "DE01"}`, `{"id": "main", "iban": "DE02"}`, "data account iban: DE01 → DE02"},
		{"payees", `[{"id": 1, "iban": "DE03"}]`, `[{"id": 1, "iban": "DE04"}]`, "data payees[0] iban: DE03 → DE04"},
		{"function", `{"id": "a", "name": "Ann"}`, `{"id": "b", "name": "Ann"}`, "data function id: a → b"},
		{"added", `null`, `{"id": "x", "iban": "DE05"}`, `data added: none → {"id":"x","iban":"DE05"}`},
		{"url", `"` + long + `/old"`, `"` + long + `/new"`, "xx/old → …xx"},
		{"amount", `5`, `"5"`, `data amount: 5 → "5"`},
		{"empty", `""`, `null`, `data empty: "" → null`},
		{"to", `["a, b"]`, `["a", "b"]`, `data to: ["a, b"] → ["a","b"]`},
		{"space", `"a b"`, `"a  b"`, "data space: a b → a␣␣b"},
		{"at", `"2020-10-25T00:30:00Z"`, `"2020-10-25T01:30:00Z"`, "data at: 2020-10-25T00:30:00Z → 2020-10-25T01:30:00Z"},
		{"inherited", `{}`, `{"constructor": 1}`, "data inherited constructor: none → 1"},
	}
	var before, after []string
	for _, c := range changes {
		before = append(before, `"`+c.key+`": `+c.before)
		after = append(after, `"`+c.key+`": `+c.after)
	}

	n := startClosed(t)
	n.ask("function.create", `{"name": "pay", "code": "def execute(current_user, **kwargs): pass"}`)
	id := n.ask("trigger.create", `{"name": "Payroll", "cron_schedule": "@yearly", "function": "pay", "data": {`+strings.Join(before, ",")+`}}`).ID
	n.ask("trigger.update", `{"id": "Payroll", "data": {`+strings.Join(after, ",")+`}}`)

	u := visit(t, n.Process, "/audit?id="+id)
	u.logIn("admin", n.token)
	u.sees("changed data account")

	text := u.text()
	for _, c := range changes {
		if !strings.Contains(text, c.shown) {
			t.Errorf("the audit is missing %q:\n%s", c.shown, text)
		}
	}
}
