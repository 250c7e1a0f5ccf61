package python_test

import (
	"strings"
	"testing"
)

func TestScheduleTakesAKey(t *testing.T) {
	t.Parallel()
	r, l := borrow(t), &fakeLeader{}
	j := job(t, execute(`from valstorm import schedule
schedule("f", after=1, key="a", again="keep")
schedule("f", after=1, key="x" * 300 + "1")
schedule("f", after=1, key="x" * 300 + "2")
errors = []
for wrong in [dict(key=5), dict(key="a", again="replace")]:
    try:
        schedule("f", after=2, **wrong)
    except (TypeError, ValueError) as e:
        errors.append(str(e))
return errors`))
	j.Schedule = l.schedule
	var errs []string
	// Without the second error, the item would stay as it is, and nothing would say so.
	if completed(t, r, j, &errs); len(errs) != 2 || !strings.HasPrefix(errs[0], "key must be a string") || !strings.Contains(errs[1], "a name of its own") {
		t.Fatalf("got the errors %q, want one for the type, and one for the replace", errs)
	}
	if a := l.items[0]; a.Name != "a" || a.Key != "a" || a.Again != "keep" {
		t.Errorf("got %+v, want the key as its name", a)
	}
	if a, b := l.items[1].Name, l.items[2].Name; a == b || len(a) > 200 {
		t.Errorf("long keys get the names %q and %q, want different ones of at most 200 characters", a, b)
	}
}

func TestARunKnowsItsKeyAndItsRule(t *testing.T) {
	t.Parallel()
	j := job(t, execute("from valstorm import run\nreturn repr([run.key, run.rule, run.count, run.after])"))
	r := borrow(t)
	for _, want := range []string{"[None, None, 1, 0.0]", "['k', 'failures', 3, 1.5]"} {
		var got string
		if completed(t, r, j, &got); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		j.Key, j.Rule, j.Count, j.AfterMS = "k", "failures", 3, 1500
	}
}
