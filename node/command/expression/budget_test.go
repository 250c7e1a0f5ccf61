package expression_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/command/expression"
)

const tooMuch = "failed: it takes too much work for this message…"

// large is a message near the limit.
func large() string {
	return `{"text":"` + strings.Repeat("a", 100_000) + `","list":[` + strings.Repeat("1,", 9_999) + `1]}`
}

// doubled applies a form, in which X stands for the former value, 18 times.
func doubled(form string) string {
	text := "let v0 = event.text; "
	for n := range 18 {
		text += fmt.Sprintf("let v%d = %s; ", n+1, strings.ReplaceAll(form, "X", fmt.Sprint("v", n)))
	}
	return text + "v18 != nil"
}

func TestTheBudgetEndsLongWork(t *testing.T) {
	const third = `count(1..40, event.list != nil) > 0` // of the budget, and some more
	wantOutcomes(t, verdict, large(), map[string]string{
		`all(event.list, # == 1) and event.text matches '^a+$' and len(replace(event.text, 'a', 'bb')) == 200000`: "true",
		`join(split('a,b', ','), '-') == 'a-b'`: "true",
		third:                                   "true",
		third + " and " + third + " and " + third:                         tooMuch,
		`all(1..300, all(event.list, true))`:                              tooMuch,
		`reduce(1..10, #acc + #acc, event.text) != ''`:                    tooMuch,
		`replace(event.text, 'a', event.text) != ''`:                      tooMuch,
		`replace(event.text, '', event.text) != ''`:                       tooMuch,
		`join(map(event.list, 'a'), event.text) != ''`:                    tooMuch,
		`event.text matches '[ab]{1000}c'`:                                tooMuch,
		`all(event.list, ` + strings.Repeat("1 == 1 and ", 150) + `true)`: tooMuch,
		`all(1..100, ` + strings.Repeat("1 == 1 and ", 150) + `# > 0)`:    "true",
		`len(1..1000000000) > 0`:                                          "failed: memory budget exceeded",
		doubled("[X, X]"):                                                 tooMuch,
		doubled("{a: X, b: X}"):                                           tooMuch,
		doubled("fromPairs([[1, X], [2, X]])"):                            tooMuch,
		doubled("groupBy([X, X], 1)"):                                     tooMuch,
	})
	wantOutcomes(t, filled, large(), map[string]string{
		`["{{ ` + third + ` }}"]`:                            "[true]",
		`[` + strings.Repeat(`"{{ `+third+` }}",`, 3) + `1]`: tooMuch,
		`["` + strings.Repeat("{{ event.text }}", 20) + `"]`: tooMuch,
	})
	wantOutcomes(t, keyOf, large(), map[string]string{strings.Repeat("{{ "+third+" }}", 3): tooMuch})
}

// All rules share the scope of a message, so one of them must not use up the budget of the next.
func TestEachEvaluationHasABudgetOfItsOwn(t *testing.T) {
	var cache expression.Cache
	s := scope(large())
	costly, _ := cache.Condition(`all(1..300, event.list != nil)`)
	cheap, _ := cache.Condition(`len(event.list) > 0`)
	if _, err := costly.Holds(s); err == nil {
		t.Fatal("the costly condition stays within the budget")
	}
	if holds, err := cheap.Holds(s); !holds || err != nil {
		t.Errorf("got %v and the error %v, want true", holds, err)
	}
}
