package expression_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command/expression"
)

func TestRulesReadDeliveryUnlessALetHasTheName(t *testing.T) {
	for when, reads := range map[string]bool{
		`delivery.headers['x-shop'] == 'a'`:                   true,
		`delivery.headers['X-Shop'] == 'a'`:                   true,
		`delivery?.headers?.['X-Shop'] == 'a'`:                true,
		`'X-Shop' in delivery.headers`:                        true,
		`(delivery.headers.other ?? 'b') == 'b'`:              true,
		`any([1, 7], # == delivery.body.Account)`:             true,
		`let delivery = delivery.body; delivery.Account == 7`: true,
		`let delivery = event.delivery; delivery.Day == 3`:    false,
		`event.delivery.Day == 3 and subject == 'delivery'`:   false,
	} {
		scope := expression.NewScope("delivery", []byte(`{"delivery":{"Day":3}}`))
		scope.Delivery = expression.Value([]byte(`{"headers":{"x-shop":"a"},"body":{"Account":7}}`))

		condition, err := expression.NewCondition(when)
		if err != nil {
			t.Fatalf("%s: %v", when, err)
		}
		if holds, err := condition.Holds(scope); !holds {
			t.Errorf("%s is false: %v", when, err)
		}
		if got := expression.ReadsDelivery(&eventlog.RuleSpec{When: when}); got != reads {
			t.Errorf("%s: ReadsDelivery is %v", when, got)
		}
	}
}

func TestALookAtASharedListDoesNotPayForItsContents(t *testing.T) {
	scope := expression.NewScope("a", []byte(`{}`))
	scope.Delivery = map[string]any{"body": map[string]any{"tokens": make([]any, 10_000)}}

	for _, when := range []string{
		`len(delivery.body.tokens) == 10000`, `len(delivery.body?.tokens ?? []) > 0`, `delivery.body.tokens != nil`, `delivery.body.tokens[7] == nil`,
	} {
		condition, err := expression.NewCondition(when)
		if err != nil {
			t.Fatalf("%s: %v", when, err)
		}
		if holds, err := condition.Holds(scope); !holds || scope.Spent() > 10 {
			t.Errorf("%s: got %v, %v in %d steps", when, holds, err, scope.Spent())
		}
	}
}

func TestAHeaderWithAHyphenNeedsBrackets(t *testing.T) {
	for _, when := range []string{`delivery.headers.X-Shop-Domain == 'a'`, `delivery.headers.x-event == 'a'`} {
		if _, err := expression.NewCondition(when); err == nil || !strings.Contains(err.Error(), "delivery.headers['") {
			t.Errorf("%s: got %v", when, err)
		}
	}
}
