package expression_test

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command/expression"
)

const maskedResult = `{"n":2,"url":"***/7","text":"a *** b","urls":["x","***/7"],"rows":[{"id":1,"url":"***/7"}],"by":{"***":1,"n":3},"key":"***"}`

var referenceToSite = regexp.MustCompile(`\*\*\*\[belfry:(\d+):ab:AAAA\]`)

func maskOfSite() eventlog.Masks {
	mask := eventlog.Mask{Secrets: []string{"SITE"}, KeyID: "ab", Ciphertext: "AAAA"}
	mask.SetLiteral([]string{"a *** b"})
	return eventlog.Masks{mask}
}

func eventWith(result string) []byte {
	return []byte(`{"long":0.12345678901234567890123,"result":` + result + `}`)
}

func scopeOfResult(result expression.Result) *expression.Scope {
	scope := expression.NewScopeOfEvent("", eventWith(string(result.Value)))
	scope.Withhold("", result)
	return scope
}

// scopesWithSecrets has the same values in the masked result of an event, and in the data of a message.
func scopesWithSecrets() map[string]*expression.Scope {
	return map[string]*expression.Scope{
		"a result": scopeOfResult(expression.Result{Value: []byte(maskedResult), Masks: maskOfSite()}),
		"data":     expression.NewScope("", eventWith(string(maskOfSite().AsData([]byte(maskedResult))))),
	}
}

// fillWithSecrets writes a reference as the number of its part, such as <0>.
func fillWithSecrets(t *testing.T, scope *expression.Scope, text string) (string, error) {
	t.Helper()
	data, err := expression.NewData(`"{{ ` + text + ` }}"`)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}

	filled, err := data.Fill(scope)
	return referenceToSite.ReplaceAllString(string(filled), "<$1>"), err
}

func TestExpressionsPassEncryptedValuesOn(t *testing.T) {
	for name, scope := range scopesWithSecrets() {
		for text, want := range map[string]string{
			"event.result.n": "2", "event.result.text": `"a *** b"`, "event.result.urls[0]": `"x"`, "event.result.by.n": "3",
			"event.result != nil": "true", "event.result.url != nil": "true", "'url' in event.result": "true", "event.result.url?.n ?? 0": "0",
			"len(event.result.urls)": "2", "map(filter(event.result.rows, .id > 0), .id)": "[1]",
			"event.result != {}": "true", "event.result == 'skipped'": "false", "event.result.urls == []": "false",
			"(event.result.none ?? event.result.url) == nil": "false",

			"event.result.url":                                  `"<0>/7"`,
			"event.result.key":                                  `"<5>"`,
			"event.result.url ?? ''":                            `"<0>/7"`,
			"event.result.none ?? event.result.key":             `"<5>"`,
			"event.result.n > 1 ? event.result.key : nil":       `"<5>"`,
			"let link = event.result.url; [link, {u: link}]":    `["<0>/7",{"u":"<0>/7"}]`,
			"event.long }} {{ event.result.url":                 `"0.12345678901234567890123 <0>/7"`,
			"'a ' + event.result.key + event.result.url":        `"a <5><0>/7"`,
			"last(event.result.urls)":                           `"<2>/7"`,
			"filter(map(event.result.rows, .url), # != nil)":    `["<3>/7"]`,
			"event.result.rows":                                 `[{"id":1,"url":"<3>/7"}]`,
			"event.result.by":                                   `{"<4>":1,"n":3}`,
			"groupBy(event.result.rows, 'a')":                   `{"a":[{"id":1,"url":"<3>/7"}]}`,
			"fromPairs(map(event.result.rows, ['link', .url]))": `{"link":"<3>/7"}`,
		} {
			if got, err := fillWithSecrets(t, scope, text); got != want {
				t.Errorf("in %s, %s gives %s and %v, want %s", name, text, got, err, want)
			}
		}
	}
}

func TestExpressionsCannotReadEncryptedValues(t *testing.T) {
	for name, scope := range scopesWithSecrets() {
		isRefusal := func(err error) bool { return err != nil && strings.Contains(err.Error(), "let a function read it") }

		for _, text := range []string{
			"event.result.url == 'x'", "event.result.url startsWith 'x'", "event.result?.url < 'x'", "len(event.result.url)", "event.result.url[1:]",
			"upper(event.result.url ?? '')", "split('a' + event.result.url, '/')", "let u = event.result.url; upper(u)", "type(event.result.key)",
			"event.result.key + 1", "event.result.key + event.result.key", "event.result.key ? 1 : 2", "event.result[event.result.key] ?? 0",
			"'y' in event.result.urls", "'y' in event.result.url", "event.result.key in event.result", "{(event.result.key): 1}",
			"event.result.urls == ['x', 'y']", "any(event.result.urls, # == 'y')", "sortBy(event.result.rows, .url)", "groupBy(event.result.rows, .url)",
			"join(event.result.urls)", "len(sort(event.result.urls))", "max(event.result.urls[1:])", "sum(event.result.urls[1:])",
			"fromPairs([[event.result.key, 1]])", "fromPairs([['a', event.result.key]]) == fromPairs([['a', 1]])",
			"string(event.result.url)", "toBase64(event.result.url)", "toJSON(event.result.urls)", "1 }} {{ event.result.urls",
		} {
			if got, err := fillWithSecrets(t, scope, text); !isRefusal(err) {
				t.Errorf("in %s, %s gives %s and %v", name, text, got, err)
			}
		}

		key, _ := expression.NewTemplate("lead/{{ event.result.url }}")
		if got, err := key.Key(scope); !isRefusal(err) {
			t.Errorf("in %s, the key is %s with %v", name, got, err)
		}

		condition, _ := expression.NewCondition("event.result.key ?? false")
		if _, err := condition.Holds(scope); !isRefusal(err) {
			t.Errorf("in %s, a condition gives %v", name, err)
		}
	}
}

func TestAValueThatIsAllEncryptedHasNoKnownFields(t *testing.T) {
	masks := maskOfSite()
	masks[0].Whole = true

	for _, scope := range []*expression.Scope{
		scopeOfResult(expression.Result{Value: []byte(`[1,{"a":"***"}]`), Masks: masks.InList(1)}),
		expression.NewScope("", eventWith(`[1,"***[belfry:0:ab:AAAA]"]`)),
	} {
		if got, err := fillWithSecrets(t, scope, "event.result[1]?.n ?? 0"); err == nil {
			t.Errorf("a field gives %s", got)
		}
		if got, err := fillWithSecrets(t, scope, "event.result"); got != `[1,"<0>"]` {
			t.Errorf("all of it gives %s and %v", got, err)
		}
	}
}

func TestTheNameOfASignalWithASecretCanBeCompared(t *testing.T) {
	scope := expression.NewScope("", eventWith(`{"name":"go","data":"***[belfry:0:ab:AAAA]","user":"ann","time":""}`))

	if got, err := fillWithSecrets(t, scope, "event.result == 'go' and event.result in ['stop', 'go']"); got != "true" {
		t.Errorf("got %s and %v", got, err)
	}
}

func TestASecretInATemplatePassesOn(t *testing.T) {
	const secret = "***[belfry:0:ab:AAAA]"
	scope := expression.NewScope("", []byte(`{"n":2}`))

	for text, want := range map[string]string{
		"event.n }}?key=" + secret + "&{{ 1":             `"2?key=<0>&1"`,
		"event.key ?? 'Bearer " + secret + "'":           `"Bearer <0>"`,
		"toBase64('ann:" + secret + "')":                 "",
		`'\\x2a` + strings.TrimPrefix(secret, "*") + "'": "",
	} {
		if got, err := fillWithSecrets(t, scope, text); got != want {
			t.Errorf("%s gives %s and %v, want %s", text, got, err, want)
		}
	}
}

func TestOtherTextNeverBecomesAReference(t *testing.T) {
	const result = `{"copied":"***[belfry:0:ab:AAAA]","start":"*[belfry:0:","end":"ab:AAAA]","url":"***/7"}`
	masks := maskOfSite()
	masks[0].SetLiteral([]string{"***[belfry:0:ab:AAAA]"})
	scope := scopeOfResult(expression.Result{Value: []byte(result), Masks: masks})

	for _, text := range []string{
		"event.result.copied", "event.result", "'**' + event.result.start + event.result.end",
		"event.result.url }}**{{ event.result.start }}{{ event.result.end",
	} {
		if got, err := fillWithSecrets(t, scope, text); !errors.Is(err, expression.ErrFalseReference) {
			t.Errorf("%s gives %s and %v", text, got, err)
		}
	}
}

func TestOneLinkOfAResultWithALargeCiphertextPasses(t *testing.T) {
	masks := maskOfSite()
	masks[0].Ciphertext = strings.Repeat("A", 24_000)
	scope := scopeOfResult(expression.Result{Value: []byte(`[` + strings.Repeat(`"***/7",`, 9000) + `0]`), Masks: masks})

	if got, err := fillWithSecrets(t, scope, "event.result[8999]"); !strings.HasPrefix(got, `"***[belfry:8999:ab:AAAA`) {
		t.Errorf("one link gives %.50s and %v", got, err)
	}
	if _, err := fillWithSecrets(t, scope, "event.result"); !errors.Is(err, expression.ErrReferencesTooLarge) {
		t.Errorf("all links give %v", err)
	}
}

func TestBesideAnEarlierReleaseExpressionsWriteNoReference(t *testing.T) {
	scope := scopeOfResult(expression.Result{Value: []byte(maskedResult), Masks: maskOfSite(), StaysMasked: true})

	if got, err := fillWithSecrets(t, scope, "[event.result.urls, event.result.by]"); got != `[["x","***/7"],{"***":1,"n":3}]` {
		t.Errorf("lists and objects give %s and %v", got, err)
	}
	if got, err := fillWithSecrets(t, scope, "event.result.url"); err == nil || !strings.Contains(err.Error(), "upgrade all nodes") {
		t.Errorf("a selected value gives %s and %v", got, err)
	}
}
