package crontab_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check/crontab"
	"github.com/belfryhq/belfry/node/command/cron"
	"github.com/belfryhq/belfry/testing/setting"
)

// comparison compares the cron evaluator of the product with that of the judge, and counts what it has compared.
type comparison struct{ expressions, starts, occurrences, differences int }

// test is a test of package testing or rapid.
type test interface {
	Helper()
	Name() string
	Errorf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// compare compares the occurrences after from: up to 50 of them, and those of at most so many days.
func (c *comparison) compare(t test, product, judge string, anchor, from time.Time, days int) {
	t.Helper()
	c.compareIn(t, time.UTC, product, judge, anchor, from, days)
}

// compareIn is compare in a time zone.
func (c *comparison) compareIn(t test, zone *time.Location, product, judge string, anchor, from time.Time, days int) {
	t.Helper()
	s, wrong := cron.ParseStored(product)
	if wrong != nil {
		t.Fatalf("the product rejects %q: %v", product, wrong)
	}
	s = s.In(zone)
	until := from.Add(time.Duration(days) * 24 * time.Hour)
	if first := s.Next(anchor, from); !first.IsZero() {
		for n := 0; n < 50 && first.Before(until); n++ { // some expressions have a million occurrences
			first = s.Next(anchor, first)
		}
		if first.Before(until) {
			until = first
		}
	}
	want, err := crontab.Occurrences(judge, zone, anchor, from, until)
	if err != nil {
		t.Fatalf("the judge rejects %q: %v", judge, err)
	}
	c.starts++
	c.occurrences += len(want)
	at := from
	for n, w := range want {
		if at = s.Next(anchor, at); !at.Equal(w) {
			c.differ(t, "%q in %s from %s: occurrence %d is %s for the product, %s for the judge", product, zone, from, n, at, w)
			return
		}
	}
	if next := s.Next(anchor, at); !next.IsZero() && !next.After(until) {
		c.differ(t, "%q in %s from %s: only the product has the occurrence %s", product, zone, from, next)
		return
	}
	first, last, count := s.Between(anchor, from, until)
	if count != len(want) || count > 0 && (!first.Equal(want[0]) || !last.Equal(want[count-1])) {
		c.differ(t, "%q in %s in (%s, %s]: the product counts %d occurrences from %s to %s, the judge %d", product, zone, from, until, count, first, last, len(want))
		return
	}
	c.compareSteps(t, s, want, anchor, from, until)
}

// compareSteps compares how many occurrences the product finds in each step of time.
func (c *comparison) compareSteps(t test, s *cron.Schedule, want []time.Time, anchor, from, until time.Time) {
	t.Helper()
	step := []time.Duration{15 * time.Minute, time.Hour, 24 * time.Hour}[c.starts%3]
	s.Steps(anchor, from, until.Add(time.Nanosecond), step, func(first time.Time, count int) {
		n := 0
		for n < len(want) && want[n].Truncate(step).Equal(first.Truncate(step)) {
			n++
		}
		if n != count || !first.Equal(want[0]) {
			c.differ(t, "%q from %s in steps of %s: the product has %d occurrences from %s on, the judge %d of %s", s, from, step, count, first, n, want)
		}
		want = want[n:]
	})
	if len(want) > 0 {
		c.differ(t, "%q from %s in steps of %s: only the judge has the occurrences %s", s, from, step, want)
	}
}

// differ counts a difference. It fails the test, except for the negative control, which expects differences.
func (c *comparison) differ(t test, format string, args ...any) {
	t.Helper()
	if c.differences++; !strings.Contains(t.Name(), "Control") {
		t.Errorf(format, args...)
	}
}

// The evaluators of the product and of the judge share no code, and find the same occurrences.
func TestAgainstTheProduct(t *testing.T) {
	setting.Long(t)
	seed := setting.Seed(t, "CRONTAB_SEED")
	t.Logf("CRONTAB_SEED=%d", seed)
	r := rand.New(rand.NewPCG(seed, 1))
	var c comparison
	for _, fixed := range []string{
		"0 0 29 2 *", "59 59 23 31 12 *", "0 0 31 * *", "0 0 13 * 5", "0 0 */2 * 1", "0 0 1-7 * */7", "0 0 2-8 * +WED", "0 0 L * +1-5", "0 0 13 * +*", "* * * * * *",
		"0 12 * * 5", "0 8 * * 1", "*/15 * * * *", "0 0 * * 7", "0 0 * * 5-7", "@yearly", "@monthly", "@weekly", "@daily", "@hourly",
		"0 0 */28 2 1", "*/9223372036854775807 * * * *", "0 */24 * * 6/1", "0 0 * * 7/3", "@YEARLY",
		"0 0 L * *", "0 0 L-3,15 * *", "0 0 LW * *", "0 0 1W * *", "0 0 31w * *", "0 0 29W 2 *", "0 0 * * FRI#5", "0 0 * 2 7#5", "0 0 * * 0L", "0 0 L * MON#1", "0 0 */2 * tueL",
		"@every 2930d", "@every 3660d", "@every 1w3d12h", "@every 1.5d", "@every 0.5w", "@every 1d1s", "@every 1.5s",
	} {
		c.expressions++
		for _, from := range corners() {
			c.compare(t, fixed, fixed, from, from, 1500)
		}
	}
	for range 1500 {
		expression := random(r)
		if _, wrong := cron.Parse(expression); wrong != nil {
			if !strings.Contains(wrong.Message, "never fires") {
				t.Fatalf("the product rejects %q: %v", expression, wrong)
			}
			occurrences, err := crontab.Occurrences(expression, time.UTC, time.Time{}, time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(2028, 1, 1, 0, 0, 0, 0, time.UTC))
			if err != nil || len(occurrences) > 0 {
				t.Fatalf("the product says that %q never fires, the judge finds %v, %v", expression, occurrences, err)
			}
			continue
		}
		c.expressions++
		for range 2 {
			from := time.Date(2020+r.IntN(90), 1, 1, 0, 0, r.IntN(366*86400), r.IntN(1000)*1e6, time.UTC)
			anchor := from.Add(-time.Duration(r.IntN(1_000_000)) * time.Millisecond)
			c.compare(t, expression, expression, anchor, from, 400)
		}
	}
	t.Logf("compared %d expressions from %d times on, %d occurrences: %d differences", c.expressions, c.starts, c.occurrences, c.differences)
}

// The comparison finds a difference between two expressions with different occurrences.
func TestControl(t *testing.T) {
	var c comparison
	for _, pair := range [][2]string{
		{"0 12 * * 5", "0 12 * * 6"}, {"0 0 13 * 5", "0 0 13 * */5"}, {"*/15 * * * *", "*/14 * * * *"}, {"@every 60s", "@every 61s"},
		{"0 0 L * *", "0 0 31 * *"}, {"0 0 15W * *", "0 0 15 * *"}, {"0 0 * * FRI#2", "0 0 * * FRI#3"}, {"0 0 * * FRIL", "0 0 * * FRI#4"},
	} {
		before := c.differences
		from := corners()[0]
		c.compare(t, pair[0], pair[1], from, from, 400)
		if c.differences == before {
			t.Errorf("no difference was found between %q and %q", pair[0], pair[1])
		}
	}
}

// corners returns times near leap days and the ends of years and centuries.
func corners() []time.Time {
	var list []time.Time
	for _, s := range []string{
		"2026-11-24T12:00:00Z", "2027-12-31T23:59:59Z", "2028-02-28T23:59:59.999Z", "2028-02-29T00:00:00Z",
		"2096-02-29T12:00:00Z", "2099-12-31T23:59:59.500Z", "2100-02-28T23:00:00Z",
	} {
		at, err := time.Parse(time.RFC3339Nano, s)
		if err != nil {
			panic(err) // constants
		}
		list = append(list, at)
	}
	return list
}

// random returns a random expression.
func random(r *rand.Rand) string {
	if r.IntN(20) == 0 {
		return "@every " + []string{"1s", "90s", "1h30m", "3d", "2w", "1500ms"}[r.IntN(6)]
	}
	months := strings.Fields("jan Feb MAR APR MAY JUN JUL AUG SEP OCT NOV dec")
	days := strings.Fields("sun Mon TUE WED THU FRI sat")
	words := []string{field(r, 0, 59, nil), field(r, 0, 23, nil), field(r, 1, 31, nil), field(r, 1, 12, months), field(r, 0, 7, days)}
	if r.IntN(4) == 0 {
		words[2] = among(r, words[2], "L", "l", "LW", fmt.Sprintf("L-%d", 1+r.IntN(30)), fmt.Sprintf("%dW", 1+r.IntN(31)))
	}
	if r.IntN(4) == 0 {
		day := days[r.IntN(7)]
		words[4] = among(r, words[4], day+"L", fmt.Sprintf("%dL", r.IntN(8)), fmt.Sprintf("%s#%d", day, 1+r.IntN(5)), fmt.Sprintf("%d#%d", r.IntN(8), 1+r.IntN(5)))
	}
	if r.IntN(3) == 0 {
		words = append([]string{field(r, 0, 59, nil)}, words...)
	}
	return strings.Join(words, " ")
}

// among returns one of the items, alone or in a list after the rest of the field.
func among(r *rand.Rand, rest string, items ...string) string {
	item := items[r.IntN(len(items))]
	if r.IntN(2) == 0 {
		return item
	}
	return rest + "," + item
}

// field returns a random field of an expression.
func field(r *rand.Rand, low, high int, names []string) string {
	if r.IntN(3) == 0 {
		return "*"
	}
	value := func(v int) string {
		if names != nil && v-low < len(names) && r.IntN(2) == 0 {
			return names[v-low]
		}
		return fmt.Sprint(v)
	}
	var items []string
	for range 1 + r.IntN(3) {
		a := low + r.IntN(high-low+1)
		b := a + r.IntN(high-a+1)
		step := 1 + r.IntN(high)
		items = append(items, []string{
			value(a), value(a) + "-" + value(b), fmt.Sprintf("%s-%s/%d", value(a), value(b), step),
			fmt.Sprintf("*/%d", step), fmt.Sprintf("%s/%d", value(a), step),
		}[r.IntN(5)])
	}
	return strings.Join(items, ",")
}
