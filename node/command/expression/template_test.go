package expression_test

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestAKeyIsFilledIn(t *testing.T) {
	wantOutcomes(t, keyOf, lead, map[string]string{
		`plain }}`:                           "plain }}",
		`lead/{{ event.id }}/{{event.name}}`: "lead/42/Anna",
		`{{ event.big }}/{{ event.huge }}`:   "9007199254740993/123456789012345678901234567890",
		`{{ event.phone ?? 'unknown' }}`:     "unknown",
		`{{ "{{" }}{{ '}}' }}`:               "{{}}",
		`{{ {a: {b: 1}}.a.b }}`:              "1",
		`{{ 1 < event.id < 50 }}`:            "true",
		`lead/{{ event.phone }}`:             "failed: the message has no event.phone",
		`lead/{{ event.none }}`:              "failed: event.none is empty",
		`lead/{{ event.empty }}`:             "failed: event.empty is empty",
		`lead/{{ event.id`:                   "refused: {{ has no }} after it…",
		`lead/{{ id }}`:                      "refused: {{ id }}: unknown name id…",
		"lead/{{ event.\n }}":                "refused: {{ event. }}: …",
		`lead/{{}}`:                          "refused: …",
	})
}

func TestDataIsFilledIn(t *testing.T) {
	wantOutcomes(t, filled, lead, map[string]string{
		`{}`: `{}`,
		`{"n":"{{ event.id }}","s":"{{ event.id }} ","o":["{{ event.owner }}",1.50]}`: `{"n":42,"s":"42 ","o":[{"name":"Bob"},1.50]}`,
		`{"{{ event.id }}":"{{ event.huge }}"}`:                                       `{"{{ event.id }}":123456789012345678901234567890}`,
		`{"a":"{{ event.none }}","b":"<{{ event.none }}>","c":"{{ event.x?.y }}"}`:    `{"a":null,"b":"<>","c":null}`,
		`{"a":"{{ fromBase64('/w==') }}"}`:                                            "{\"a\":\"\uFFFD\"}",
		`{"a":"{{ event.phone }}"}`:                                                   "failed: the message has no event.phone",
		`{"a":"{{ 1 / 0 }}"}`:                                                         "failed: a value is not JSON…",
		`{"a":["{{ event. }}"]}`:                                                      "refused: …",
	})
}

// A text of a message arrives as it is: it is neither read as JSON nor as a template.
func TestAnyTextOfAMessageStaysAText(t *testing.T) {
	parts := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{`"`, `\`, `{{ event }}`, `}}`, `","x":"`}))
	rapid.Check(t, func(t *rapid.T) {
		text := strings.Join(rapid.SliceOfN(parts, 0, 4).Draw(t, "parts"), "")
		message, _ := json.Marshal(map[string]string{"text": text})
		var got map[string]string
		result := filled(`{"whole":"{{ event.text }}","part":"<{{ event.text }}>"}`, string(message))
		if err := json.Unmarshal([]byte(result), &got); err != nil || len(got) != 2 || got["whole"] != text || got["part"] != "<"+text+">" {
			t.Fatalf("got %s, %v", result, err)
		}
	})
}

// Any template gives valid JSON, or an error in one line.
func FuzzData(f *testing.F) {
	for _, seed := range []string{"a{{ event.id }}b", "{{ '}}' }}", "{{{{}}}}", "{{ event.lines[0]?.a ?? [1, {b: 2}] }}", "{{ int(event.text) }}", "{{\n"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		data, err := json.Marshal(map[string][]string{text: {text}})
		if err != nil {
			return // it is not UTF-8
		}
		got := filled(string(data), lead)
		if failed := strings.HasPrefix(got, "failed: ") || strings.HasPrefix(got, "refused: "); strings.Contains(got, "\n") || !failed && !jsontext.Value(got).IsValid() {
			t.Errorf("%s gives %s", data, got)
		}
	})
}
