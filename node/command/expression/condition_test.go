package expression_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/expr-lang/expr"
)

func TestTheConditionsOfTheManualHold(t *testing.T) {
	wantOutcomes(t, verdict, lead, map[string]string{
		`event.amount > 100 and event.country in ['DE', 'AT']`: "true",
		`event.amount > 200 and event.country in ['DE', 'AT']`: "false",
		`event.email endsWith '@example.com'`:                  "true",
		`event.email matches '^[a-z]+@example\\.com$'`:         "true",
		`lower(event.name) contains 'ann'`:                     "true",
		`any(event.lines, .price > 100)`:                       "true",
		`event['lead-id'] == 'x'`:                              "true",
		`subject == 'crm.lead.created'`:                        "true",
		`event.lines[-1].price == 150`:                         "true",
		`event.big == 9007199254740993`:                        "true",
		`event.big == 9007199254740992`:                        "false",
		`event.text == "a\"b\\c\nd"`:                           "true",
		`100 < event.amount < 200`:                             "true",
		`any(event.lines, 100 < .price < 200)`:                 "true",
		`event.open ?: false`:                                  "true",
		`let n = event.id; n > 1 and n < 50`:                   "true",
		`groupBy(event.lines, .price)[50][0].price == 50`:      "true",
		`fromPairs([['a', 1]]).a == 1`:                         "true",
	})
}

func TestAMissingFieldMakesItsPartOfAConditionFalse(t *testing.T) {
	wantOutcomes(t, verdict, lead, map[string]string{
		`event.phone == 1`:                        "missing: event.phone",
		`event.phone != 1`:                        "missing: event.phone",
		`not (event.phone == 1)`:                  "missing: event.phone",
		`event.none.name != 'x'`:                  "missing: event.none.name",
		`event.lines[2].price > 0`:                "missing: event.lines[2]",
		`event.phone == 1 and event.open`:         "missing: event.phone",
		`event.phone == 1 or event.open`:          "true",
		`(event.a and event.open) || event.open`:  "true",
		`event.phone != nil`:                      "false",
		`nil == event.phone.number`:               "true",
		`(event.phone ?? 'unknown') == 'unknown'`: "true",
		`(event.a ?? event.b ?? event.id) == 42`:  "true",
		`event.boss?.name == 'Bob'`:               "false",
		`event.owner?.name == 'Bob'`:              "true",
		`event?.['lead-id'] == 'x'`:               "true",
		`event.none`:                              "false",
	})
}

func TestAWrongConditionGetsAnErrorInOneLine(t *testing.T) {
	cases := map[string]string{
		`event.id`:                       "failed: it is neither true nor false…",
		`lower(event.none) == ''`:        "missing: event.none",
		`event.none < 10 or event.open`:  "true",
		`event.none == null`:             "refused: unknown name null: write nil…",
		`event.name > 1 or true`:         "failed: invalid operation…",
		`int(event.text) > 1`:            "failed: invalid operation…",
		`event.id % 0 == 1`:              "failed: …",
		`{{ event.open }}`:               "refused: a condition has no {{ }}…",
		`event.id = 42`:                  "refused: a single = does not compare: write ==…",
		`event.id === 42`:                "refused: a single = does not compare: write ==…",
		`event.id >`:                     "refused: unexpected token…",
		` `:                              "refused: unexpected token…",
		`amount > 1`:                     "refused: unknown name amount: fields begin with event.…",
		`event.name.lower() == 'a'`:      "refused: there is no function…",
		`event.name matches event.email`: "refused: the pattern after matches must stand in quotes",
		`event.name matches '('`:         "refused: error parsing regexp…",
		`$env.event != nil`:              "refused: unknown name $env…",
		`Budget != nil`:                  "refused: unknown name Budget…",
		`let $budget = 1; event.open`:    "refused: …",
		// Each level of this doubles the work of the library's compiler.
		strings.Repeat("(", 60) + "event.open" + strings.Repeat(" ?: 1)", 60): "refused: it has too many parts…",
	}
	for _, name := range []string{"now", "date", "duration", "timezone", "keys", "values", "toPairs", "repeat", "uniq"} {
		cases[name+"(event) != nil"] = "refused: there is no function " + name + "…"
	}
	wantOutcomes(t, verdict, lead, cases)
}

// drawNumber writes an expression that gives a number. Parentheses come and go, so precedence matters.
func drawNumber(r *rand.Rand, depth int) string {
	if depth == 0 {
		return []string{"event.a", "event['b']", "event.list[1]", "2", "3.0", "0.5", `len('\'"\\')`}[r.IntN(7)]
	}
	a, b := drawNumber(r, r.IntN(depth)), drawNumber(r, r.IntN(depth))
	form := []string{"%s - %s", "%s * %s", "(%s + %s)", "(%s - %s)", "(%s / %s)", "-(%s) ** %s", "(-(%s)) ** (%s)", "((%s) ?? (%s))", "(event.a > 1 ? %s : %s)", "[%s, %s][1]"}
	return fmt.Sprintf(form[r.IntN(len(form))], a, b)
}

func drawCondition(r *rand.Rand, depth int) string {
	if depth == 0 {
		form := []string{"%s < %s", "%s == %s", "%s not in [%s, 2]", "0 < %s <= %s", "type(%s) == type(%s)"}
		return fmt.Sprintf(form[r.IntN(len(form))], drawNumber(r, 3), drawNumber(r, 2))
	}
	form := []string{"%s and %s", "%s || %s", "(%s or %s)", "not (%s && %s)", "(%s) == (%s)", "((%s) ?: (%s))"}
	return fmt.Sprintf(form[r.IntN(len(form))], drawCondition(r, r.IntN(depth)), drawCondition(r, r.IntN(depth)))
}

// Splitting and rewriting change nothing while all fields are there.
func TestAConditionMeansWhatTheLibrarySays(t *testing.T) {
	r := rand.New(rand.NewPCG(27, 1))
	env := map[string]any{"event": map[string]any{"a": 3, "b": -2, "list": []any{1, 2.5}}}
	for range 100 {
		text := drawCondition(r, 2)
		want, err := expr.Eval(text, env)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if got := verdict(text, `{"a":3,"b":-2,"list":[1,2.5]}`); got != fmt.Sprint(want) {
			t.Fatalf("%s\n got %s\nwant %v", text, got, want)
		}
	}
}

func TestAMissingFieldMakesAPredicateFalseForItsElementAlone(t *testing.T) {
	wantOutcomes(t, verdict, `{"x":null,"l":[{"s":null,"p":null,"on":null},{},null,{"s":"bad","p":2,"on":true,"l":[null,3],"o":{"n":1}}]}`, map[string]string{
		`any(event.l, .s != 'ok') and any(event.l, .s not in ['ok'])`:                            "true",
		`any(event.l, .p > 1) and any(event.l, .on) and any(event.l, .o.n + 1 > 1)`:              "true",
		`any(event.l, upper(.s) matches 'B') and any(event.l, .on ? true : false)`:               "true",
		`any(event.l, any(.l, # > 2))`:                                                           "true",
		`any(event.l, event.x != 'a' or .p > 1)`:                                                 "true",
		`one(event.l, .s != 'ok') and count(event.l, 1 < .p < 3) == 1`:                           "true",
		`len(filter(event.l, .p > 1)) == 1 and find(event.l, .p > 1).s == 'bad'`:                 "true",
		`none(event.l, .s == 'ok') and not any(event.l, .s == 'ok')`:                             "true",
		`count(event.l, .s == 'ok') != 1`:                                                        "true",
		`count(event.l, .p > 1 or .s == nil) == 4`:                                               "true",
		`count(event.l, not (.p != nil and .p > 1)) == 3`:                                        "true",
		`count(event.l, (.p ?? 0) < 1) == 3 and count(event.l, .o?.n != 1) == 3`:                 "true",
		`one(event.l, type(.s) == 'nil') and one(event.l, .s == event.x)`:                        "true",
		`let least = 1; any(event.l, .p > least)`:                                                "true",
		`all(event.l, .p > 1)`:                                                                   "false",
		`one(event.l, not (.s == nil and .p > 1)) and one(event.l, not (.p == 5 or .s == 'ok'))`: "true",
		`sum(event.l, .p) > 1`:                                                                   "missing: …",
	})
}
