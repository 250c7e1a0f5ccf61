package service

import (
	"encoding/json/v2"
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
)

func TestABatchStopsAtItsFirstError(t *testing.T) {
	item := func(name, more string) string { return fmt.Sprintf(`{"name":%q,%s%s}`, name, inAnHour, more) }

	const id = `,"id":"sci_1234567890123456"`
	unknown := `{"name":"unknown","after":"1h","function":"missing"}`

	for what, test := range map[string]struct {
		items   []string
		results string
		stored  map[string]int
	}{
		"no error":            {[]string{item("a", ""), item("b", "")}, "a b", map[string]int{"a": 1, "b": 1}},
		"an invalid item":     {[]string{item("a", ""), `{"name":"bad","x":1}`, item("b", "")}, "a invalid", map[string]int{"a": 1}},
		"an invalid first":    {[]string{`{"name":"bad","x":1}`, item("b", "")}, "invalid", map[string]int{}},
		"an unknown function": {[]string{item("a", ""), unknown, item("b", ""), `{}`}, "a not_found", map[string]int{"a": 1}},
		"a key that is taken": {
			[]string{item("a", `,"key":"k"`), item("b", `,"key":"k","again":"keep"`), item("c", ""), item("d", `,"key":"k","priority":1`), item("e", "")},
			"a a c already_exists", map[string]int{"a": 1, "c": 1},
		},
		"a duplicate by its id": {
			[]string{item("a", id), item("a", id), item("b", ""), item("c", id), item("d", "")},
			"a a b already_exists", map[string]int{"a": 1, "b": 1},
		},
	} {
		t.Run(what, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTestCluster(t, "a", "b")
				defer c.stop()
				c.createFunction()

				c.forwards = 0
				c.onForward = func(_ *nats.Msg, before int) (bool, bool) { return true, before > 0 } // the first response is lost
				body := `{"stop_at_error":true,"items":[` + strings.Join(test.items, ",") + `]}`

				for _, node := range []string{"b", "a"} {
					answer, err := c.ask(node, "item.create_many", "batch", body)
					if got := namesAndCodes(t, answer); err != nil || got != test.results {
						t.Errorf("node %s responds with %q, %v, want %q", node, got, err, test.results)
					}
				}

				if got := c.countByName("a", "item"); !maps.Equal(got, test.stored) {
					t.Errorf("the items are %v, want %v", got, test.stored)
				}
				c.checkLog()
			})
		})
	}
}

func TestATokenForItemCreateSendsOnlyBatchesThatStop(t *testing.T) {
	withPayroll(t, func(p *payroll) {
		const mail = `{"name":"n","function":"shop.mail","after":"1h"}`
		const items = `"items":[` + mail + `,{"name":"n","function":"pay","after":"1h"},` + mail + `]}`
		shop := p.token("shop", `"only":["item.create"],`+forShop)

		if _, err := shop("item.create_many", "", `{`+items); !api.Is(err, api.Forbidden) {
			t.Errorf("without stop_at_error: got %v, want forbidden", err)
		}

		answer, err := shop("item.create_many", "", `{"stop_at_error":true,`+items)
		if got := namesAndCodes(t, []byte(answer)); err != nil || got != "n forbidden" {
			t.Errorf("got %q, %v, want the first item and a refusal", got, err)
		}
		if stored := p.countByName("a", "item")["n"]; stored != 1 {
			t.Errorf("%d items are stored, want 1", stored)
		}
	})
}

func namesAndCodes(t *testing.T, answer []byte) string {
	t.Helper()

	var many api.ItemResults
	if err := json.Unmarshal(answer, &many); err != nil {
		t.Errorf("the response %q: %v", answer, err)
	}

	var words []string
	for _, result := range many.Results {
		if result.Error != nil {
			words = append(words, string(result.Error.Code))
		} else {
			words = append(words, result.Name)
		}
	}
	return strings.Join(words, " ")
}
