package expression_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command/expression"
)

func fillMasked(t *testing.T, result string, mask eventlog.Mask, text string) (string, error) {
	t.Helper()
	data, err := expression.NewData(`"{{ ` + text + ` }}"`)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}

	scope := expression.NewScope("", []byte(`{"long":0.12345678901234567890123,"result":`+result+`}`))
	scope.Withhold("", eventlog.Masks{mask})

	filled, err := data.Fill(scope)
	warning, _, _ := strings.Cut(scope.TakeWarning(), " (the secret SITE):")
	return strings.TrimSpace(string(filled) + " " + warning), err
}

func TestExpressionsReadAllButTheMaskedValues(t *testing.T) {
	const result = `{"n":2,"url":"***/7","text":"a *** b","urls":["x","***/7"],"rows":[{"id":1,"url":"***/7"}],"by":{"***":1,"n":3}}`
	mask := eventlog.Mask{Secrets: []string{"SITE"}}
	mask.SetLiteral([]string{"a *** b"})

	for text, want := range map[string]string{
		"event.result.n": "2", "event.result.text": `"a *** b"`, "event.result.urls[0]": `"x"`, "event.result.by.n": "3",
		"event.result != nil": "true", "event.result.url != nil": "true", "'url' in event.result": "true", "event.result.url?.n ?? 0": "0",
		"len(event.result.urls)": "2", "map(filter(event.result.rows, .id > 0), .id)": "[1]",
		"event.result != {}": "true", "event.result == 'skipped'": "false", "event.result.urls == []": "false",

		"event.result.rows":                   `[{"id":1,"url":"***/7"}] passes on *** in result.rows[].url`,
		"event.result.by":                     `{"***":1,"n":3} passes on *** in result.by.***`,
		"1 }} {{ event.result.urls":           `"1 [\"x\",\"***/7\"]" passes on *** in result.urls[]`,
		"string(event.result.urls)":           `"[\"x\",\"***/7\"]" passes on *** in result.urls[]`,
		"fromJSON(toJSON(event.result.urls))": `["x","***/7"] passes on *** in result.urls[]`,
	} {
		if got, err := fillMasked(t, result, mask, text); got != want {
			t.Errorf("%s gives %s and %v, want %s", text, got, err, want)
		}
	}

	for _, text := range []string{
		"event.result.url", "[event.result.url]", "{u: event.result.url}", "event.result.url ?? ''", "1 }} {{ event.result.url",
		"event.result.url == 'x'", "event.result.url startsWith 'x'", "len(event.result.url)", "event.result.url[1:]", "'y' in event.result.urls",
		"event.result.urls == ['x', 'y']", "any(event.result.urls, # == 'y')", "map(event.result.rows, .url)", "last(event.result.urls)",
		"join(event.result.urls)", "len(sort(event.result.urls))", "max(event.result.urls[1:])", "sum(event.result.urls[1:])",
		"string(event.result.url)", "toJSON(event.result.url)", "get(event.result, 'url')",
	} {
		if got, err := fillMasked(t, result, mask, text); err == nil || !strings.Contains(err.Error(), "the secret SITE") {
			t.Errorf("%s gives %s and %v, want an error that names the secret", text, got, err)
		}
	}

	mask.Whole = true
	if got, err := fillMasked(t, `"***"`, mask, "event.result?.n ?? 0"); err == nil {
		t.Errorf("a field of a result that is masked as a whole gives %s", got)
	}
}
