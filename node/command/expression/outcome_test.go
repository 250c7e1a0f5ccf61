package expression_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/command/expression"
)

const lead = `{"id":42,"big":9007199254740993,"huge":123456789012345678901234567890,"amount":150.5,"country":"DE","name":"Anna",` +
	`"email":"ann@example.com","lead-id":"x","none":null,"empty":"","open":true,"text":"a\"b\\c\nd","owner":{"name":"Bob"},` +
	`"lines":[{"price":50},{"price":150}]}`

func scope(data string) *expression.Scope {
	return expression.NewScope("crm.lead.created", []byte(data))
}

// verdict is "true", "false", "missing: …", "failed: …" or "refused: …".
func verdict(text, data string) string {
	c, err := expression.NewCondition(text)
	if err != nil {
		return "refused: " + err.Error()
	}
	holds, err := c.Holds(scope(data))
	if missing, ok := errors.AsType[*expression.MissingError](err); ok && !holds {
		return "missing: " + missing.Path
	} else if err != nil {
		return "failed: " + err.Error()
	}
	return fmt.Sprint(holds)
}

// filled is the JSON that data gives, "failed: …" or "refused: …".
func filled(text, data string) string {
	d, err := expression.NewData(text)
	if err != nil {
		return "refused: " + err.Error()
	}
	value, err := d.Fill(scope(data))
	if err != nil {
		return "failed: " + err.Error()
	}
	return string(value)
}

// keyOf is the key that a template gives, "failed: …" or "refused: …".
func keyOf(text, data string) string {
	template, err := expression.NewTemplate(text)
	if err != nil {
		return "refused: " + err.Error()
	}
	key, err := template.Key(scope(data))
	if err != nil {
		return "failed: " + err.Error()
	}
	return key
}

// wantOutcomes compares outcomes. A "…" at the end of a wanted one stands for the rest of its line.
func wantOutcomes(t *testing.T, outcome func(text, data string) string, data string, cases map[string]string) {
	t.Helper()
	for text, want := range cases {
		got := outcome(text, data)
		if start, open := strings.CutSuffix(want, "…"); got != want && (!open || !strings.HasPrefix(got, start) || strings.Contains(got, "\n")) {
			t.Errorf("%.200s\n got %.300s\nwant %s", text, got, want)
		}
	}
}
