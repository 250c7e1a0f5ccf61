package python_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
)

func TestALogLineKeepsItsLevelAndExtraFields(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{Secrets: map[string]string{"TOKEN": "hunter2-xyzzy", "PIN": "987654"}})
	jobFor := warmJobs(t)
	const ownFormatter = `logging.root.handlers[0].setFormatter(type("Redacting", (logging.Formatter,), {})()); error("a", extra={"n": 1})`

	for _, c := range []struct{ name, body, want string }{
		{"the text stays", `info("paid", extra={"order": "A", "n": 2**70, "at": [{1: None}]})`, `0 INFO root: paid {"order":"A","n":1180591620717411303424,"at":[{"1":null}]};`},
		{"only the first line has fields", `error("a\nb", extra={"n": 1}); info("c")`, `40 ERROR root: a {"n":1};40 b ;0 INFO root: c ;`},
		{"values become strings", `info("", extra={"d": decimal.Decimal("1.10"), "f": float("nan"), "s": "\ud800"})`, "0 INFO root:  {\"d\":\"1.10\",\"f\":\"nan\",\"s\":\"\uFFFD\"};"},
		{"no code of an object runs", `info("", extra={"o": type("Lazy", (), {"__repr__": exit})()})`, `0 INFO root:  {"o":"<Lazy>"};`},
		{"bad values are counted", `a = []; a += [a] * 99; info("", extra={"a": a, "b": "x" * 2000, "c": 1})`, `0 INFO root:  {"c":1,"_left_out":2};`},
		{"private fields are skipped", `info("", extra={"_logger": 1})`, `0 INFO root:  ;`},
		{"the code's handler prints", `import logging, sys; logging.basicConfig(); error("a", extra={"n": 1}); print("b", file=sys.stderr)`, `40 ERROR:root:a {"n":1};0 b ;`},
		{"a formatter class decides", `import logging; logging.basicConfig(); ` + ownFormatter, `40 a ;`},
		{"also in Belfry's handler", `import logging; ` + ownFormatter, `40 a ;`},
		{"secrets are masked", `info("", extra={"hunter2-xyzzy": ["is hunter2-xyzzy", 987654]})`, `0 INFO root:  {"***":["is ***","***"]};`},
	} {
		j := jobFor("import decimal; from logging import info, error; " + c.body)
		j.Env = []string{"TOKEN", "PIN"}

		var got strings.Builder
		for _, line := range completed(t, r, j, new(any)) {
			fmt.Fprintf(&got, "%d %s %s;", line.Level, line.Text, string(line.ExtraJSON()))
		}
		if got.String() != c.want {
			t.Errorf("%s: got %s, want %s", c.name, &got, c.want)
		}
	}

	lines := completed(t, r, jobFor(`import logging; logging.info("", extra={"f%d" % n: n for n in range(5000)})`), new(any))
	if extra := string(lines[0].ExtraJSON()); !strings.HasPrefix(extra, `{"f0":0,`) || !strings.Contains(extra, "_left_out") {
		t.Errorf("of many fields, got %s, want the first ones and a count of the others", extra)
	}
}
