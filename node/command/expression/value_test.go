package expression_test

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"testing"

	"github.com/expr-lang/expr/builtin"
	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/node/command/expression"
)

const lostDigits = "failed: a number is too large to keep all its digits…"

func TestALargeNumberKeepsItsDigits(t *testing.T) {
	const id, huge = "1541815603606036481", "18446744073709551557"
	data := strings.NewReplacer("ID", id, "HUGE", huge).Replace(
		`{"id":ID,"text":"ID","float":ID.0,"huge":HUGE,"body":"{\"id\":ID,\"huge\":HUGE}","ids":[ID,ID,ID,ID,ID,ID]}`)
	cases := map[string]string{
		`{{ event.id / 10 }}`:            id[:len(id)-1],
		`{{ int(event.id / 1000) }}`:     id[:len(id)-3],
		`{{ event.id - 1e3 }}`:           "1541815603606035481",
		`{{ 3 ** 39 }}`:                  "4052555153018976267",
		`{{ event.id * 10 }}`:            lostDigits,
		`{{ -event.id * 5 - event.id }}`: lostDigits,
		`{{ sum(event.ids) }}`:           lostDigits,
		`{{ int(1e30) }}`:                lostDigits,
		`{{ event.id + 0.5 }}`:           lostDigits,
		`{{ string(mean(event.ids)) }}`:  lostDigits,
		`{{ median(event.ids) }}`:        lostDigits,
		`{{ len(event.huge) }}`:          lostDigits,
		`{{ event.huge + 1 }}`:           lostDigits,
		`{{ fromJSON('{') }}`:            "failed: the string in fromJSON is not JSON",

		`{{ event.id == float(event.id - 1) or event.id in [1541815603606036481.0] }}`: "false",
		`{{ event.huge == fromJSON(event.body).huge }}`:                                "true",
	}
	for _, same := range []string{
		"fromJSON(event.body).id", "event.float", "int(event.text)", "float(event.text)", "event.id / 1", "event.id * 1.0", "event.id ** 1",
		"sum([event.id])", "sum([1], event.id)", "max(event.id, 0.5)", "min(event.ids)", "first(sort(event.ids))",
	} {
		cases["{{ "+same+" }}"] = id
	}
	for _, name := range []string{"string", "toJSON", "int", "float", "round", "floor", "ceil", "abs"} {
		cases["{{ "+name+"(event.id) }}"] = id
	}
	for _, same := range []string{"fromJSON(event.body).huge", "string(event.huge)", "toJSON(event.huge)", "max(event.huge)", "flatten([event.huge])[0]"} {
		cases["{{ "+same+" }}"] = huge
	}
	wantOutcomes(t, keyOf, data, cases)
}

func TestArithmeticOnWholeNumbersIsExactOrFails(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := rapid.Int64().Draw(t, "a"), rapid.Int64().Draw(t, "b")
		for operator, exact := range map[string]func(z, x, y *big.Int) *big.Int{"+": (*big.Int).Add, "-": (*big.Int).Sub, "*": (*big.Int).Mul} {
			want, got := exact(new(big.Int), big.NewInt(a), big.NewInt(b)), keyOf("{{ event.a "+operator+" event.b }}", fmt.Sprintf(`{"a":%d,"b":%d}`, a, b))
			if want.IsInt64() && got != want.String() || !want.IsInt64() && !strings.HasPrefix(got, "failed: ") {
				t.Fatalf("a %s b is %s, want %s", operator, got, want)
			}
		}
	})
}

func TestAValueBecomesTheSameTextEverywhere(t *testing.T) {
	for value, want := range map[string]string{
		"1234567.5": "1234567.5", "1e6": "1000000", "0.00001": "0.00001", "round(-0.2)": "0", "true": "true", "'a'": "a",
		"[1234567.5, nil]": "[1234567.5,null]", "event.owner": `{"name":"Bob"}`, "1 / 0": "failed: a value is not JSON…",
	} {
		wantOutcomes(t, keyOf, lead, map[string]string{"{{ " + value + " }}": want, "{{ string(" + value + ") }}": want})
	}
	wantOutcomes(t, keyOf, lead, map[string]string{
		`{{ 'lead/' + string(event.none) }}`:      "failed: event.none is null: give it a default…",
		`{{ 'lead/' + string(event.boss?.id) }}`:  "failed: event.boss.id is null: give it a default…",
		`{{ 'lead/' + string(first([])) }}`:       "failed: a field is null: give it a default…",
		`{{ 'lead/' + string(event.none ?? 0) }}`: "lead/0",
	})
}

func TestATextIsCutBetweenLetters(t *testing.T) {
	wantOutcomes(t, keyOf, `{"name":"Müller@büro.é"}`, map[string]string{
		`{{ 'Müller'[:2] }} {{ event.name[2:6] }} {{ event.name[-1:] }} {{ event.name[7:] }}`: "Mü ller é büro.é",
		`{{ indexOf(event.name, '@') }} {{ lastIndexOf(event.name, 'r') }}`:                   "6 9",
		`{{ indexOf(event.name, 'x') }} {{ event.name[:len(event.name) - 1] }}`:               "-1 Müller@büro.",
		`{{ first(event.name[1:]) }} {{ last(event.name) }} {{ get(event.name, 1) }}`:         "ü é ü",
		`{{ [1, 2, 3][1:] }} {{ first([7]) }}`:                                                "[2,3] 7",
		`{{ map(event.name, #) }}`:                                                            "failed: event.name is a string, not a list…",
		`{{ first() }}`:                                                                       "refused: {{ first() }}: invalid number of arguments…",
	})
}

// formsWithX has each function and operator with X in the place of each operand.
func formsWithX() (forms []string) {
	for _, f := range builtin.Builtins {
		if f.Name == "type" || f.Name == "toJSON" { // null has a type, and is JSON
			continue
		}
		for _, arguments := range []string{"X", "X, #", "[1], X", "X, 1", "X, 'a'", "1, X", "'a', X", "X, 'a', 'b'", "'a', 'b', X", "X, {}", "{}, X"} {
			if form := f.Name + "(" + arguments + ")"; !slices.Contains([]string{"map([1], X)", "get([1], X)", "get(X)", "get('a', 'b', X)"}, form) { // null as an element; wrong calls
				forms = append(forms, form+" != 0")
			}
		}
	}
	for _, operator := range strings.Fields("== != < <= > >= + - * / % ** ^ .. in contains startsWith endsWith matches") {
		for _, other := range []string{"1", "'a'", "['a']"} {
			forms = append(forms, "not ((X "+operator+" "+other+") == true)", "not (("+other+" "+operator+" X) == true)")
		}
	}
	return append(forms, "X not endsWith 'a'", "X not in ['a']", "'a' not in X", "not (X == 1 or X == 2)", "not X", "+X != 0", "-X != 0",
		"X[1:] != ''", "'abc'[X:] != ''", "'abc'[:X] != ''", "X.a != 0", "[1][X] != 0", "X ? true : true", "len(X) > 0",
		"sum([X]) != 0", "max([1, X]) != 0", "mean([X]) != 0", "median([X]) != 0", "join([X]) != 'a'", "sort([1, X]) != []")
}

func TestNullIsLikeAMissingFieldInEachFunctionAndOperator(t *testing.T) {
	outcome := func(text, data string) string { return strings.SplitN(verdict(text, data), ":", 2)[0] }
	valid := 0
	for _, form := range formsWithX() {
		text := strings.ReplaceAll(form, "X", "event.x")
		if missing := outcome(text, `{}`); missing == "missing" {
			if valid++; outcome(text, `{"x":null}`) != missing {
				t.Errorf("%s gives %s for null", text, verdict(text, `{"x":null}`))
			}
		}
	}
	if valid < 200 {
		t.Errorf("only %d forms are valid", valid)
	}
}

func TestAnExpressionCanAllowForNull(t *testing.T) {
	wantOutcomes(t, verdict, `{"x":null,"vip":true,"lines":[{"sku":null},{"sku":"a"}]}`, map[string]string{
		`len(event.x) > 0 or event.vip`:                        "true",
		`event.x == nil and not (event.x != nil)`:              "true",
		`any(event.lines, .sku not in [nil, ''])`:              "true",
		`event.x in [nil, '']`:                                 "true",
		`(event.x ?? '') != 'a' and event?.x != 'a'`:           "true",
		`event.x?.name startsWith 'a'`:                         "false",
		`any(event.lines, .sku == 'a')`:                        "true",
		`type(event.x) == 'nil' and toJSON(event.x) == 'null'`: "true",
		`(first(event.x) ?? 1) == 1`:                           "true",
	})
}

func TestASignalEqualsItsName(t *testing.T) {
	language := expression.Language{Variables: []string{"data"}}
	s := expression.NewScope("", nil)
	s.Data = expression.Value([]byte(`{"no":{"name":"no","data":null,"user":"ann","time":"2026-01-01T00:00:00Z"},"late":null,"person":{"name":"no"}}`))
	for text, want := range map[string]bool{
		`data.no == 'no'`: true, `'no' == data.no`: true, `data.no != 'no'`: false, `data.no == 'yes'`: false, `data.no != 'yes'`: true,
		`data.no in ['yes', 'no']`: true, `data.no not in ['no']`: false, `data.no in split('yes no', ' ')`: true, `data.no in {no: 1}`: true,
		`'no' in [data.no]`: true, `all([data.no], # == 'no')`: true, `[data.no] == ['no']`: true, `data.no == data.no`: true,
		`data.no.user == 'ann'`: true, `data.no == nil`: false, `data.person == 'no'`: false,
		`data.late == 'no'`: false, `data.late != 'no'`: true, `data.late in ['no']`: false, `data.late not in ['no']`: true, `data.late == nil`: true,
	} {
		c, err := language.Condition(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if got, err := c.Holds(s); got != want || err != nil {
			t.Errorf("%s is %v with the error %v, want %v", text, got, err, want)
		}
	}
}

func TestValuesNamesEachPathOfAnExpressionOnce(t *testing.T) {
	const text = `event.owner.name == 'Ann' or event.boss?.name == event.none or any(event.lines, .price > 900) or event.lines[0].price > len(event.owner.name)`
	got := fmt.Sprint(expression.Language{Variables: []string{"event"}}.Values(text, scope(lead)))
	const want = `[{event.owner.name "Bob"} {event.boss?.name missing} {event.none nil} {event.lines [{"price":50},{"price":150}]} {event.lines[0].price 50}]`
	if got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

func TestComparisonsOutsideOfConditionsTakeNullAsAValue(t *testing.T) {
	wantOutcomes(t, filled, `{"x":null,"l":[{"s":null},{"s":"ok"}]}`, map[string]string{
		`["{{ event.x != 'a' }}","{{ event.x not in ['a'] }}","{{ not (event.x == 'a') }}"]`: `[true,true,true]`,
		`["{{ filter(event.l, .s != 'ok') }}"]`:                                              `[[{"s":null}]]`,
	})
}

func TestAKeyHasAllDigitsOfAFraction(t *testing.T) {
	for _, id := range []string{"1700000000.123456789", "1700000000.123456701", "1700000000.000000001", "1700000000.123456"} {
		data := `{"id":` + id + `,"price":1.50}`
		wantOutcomes(t, keyOf, data, map[string]string{
			`o/{{ event.id }}`: "o/" + id, `{{ 'o/' + string(event.id) }}`: "o/" + id,
			`{{ int(event.id / 10) }}/{{ event.price }}/{{ event.no ?? event.id }}`: "170000000/1.5/" + id,
		})
		wantOutcomes(t, verdict, data, map[string]string{`event.id > 5`: "true"})
	}
}

func TestAValueOfTheWrongTypeGetsAdvice(t *testing.T) {
	wantOutcomes(t, keyOf, lead, map[string]string{
		`{{ event.huge > 5 }}`:           lostDigits,
		`{{ fromJSON(event.owner) }}`:    "failed: the value in fromJSON is not a string: use it without fromJSON",
		`{{ event.lines contains 'x' }}`: "failed: a value has the type list, not string: search a list with in…",
		`{{ lower(event.owner) }}`:       "failed: a value has the type object, not string: convert the value with string()…",
		`{{ 'lead/' + event.id }}`:       "failed: invalid operation: string + int: convert the value with string()…",
		`{{ event.none > 1 }}`:           "failed: event.none is null: give it a default of its type, such as (event.none ?? 0) or…",
	})
}
