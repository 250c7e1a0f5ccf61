package python_test

import (
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
)

func unmarshal(data []byte, v any) error { return json.Unmarshal(data, v) }

func TestResultsOfAllTypes(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	for expression, want := range map[string]string{
		`None`:                           `null`,
		`True`:                           `true`,
		`-7`:                             `-7`,
		`10 ** 30`:                       `1000000000000000000000000000000`,
		`1.5e300`:                        `1.5e+300`,
		`-0.0`:                           `-0.0`,
		`"héllo 世界 🎉 \u2028 \x00 \" \\"`: `"héllo 世界 🎉 ` + "\u2028" + ` \u0000 \" \\"`,
		`[]`:                             `[]`,
		`(1, "a", None)`:                 `[1,"a",null]`,
		`{"b": {"a": [1, {"": False}]}}`: `{"b":{"a":[1,{"":false}]}}`,
		`__import__("collections").OrderedDict(a=1)`: `{"a":1}`,
		`__import__("enum").IntEnum("E", "A").A`:     `1`,
		`"x" * (256 * 1024 - 2)`:                     `"` + strings.Repeat("x", 256<<10-2) + `"`,
	} {
		t.Run(fmt.Sprintf("%.30s", expression), func(t *testing.T) {
			outcome, _ := run(t, r, jobFor("return "+expression))
			if outcome.Kind != wire.Completed || string(outcome.Result) != want {
				t.Errorf("got outcome %s with %.200s, want %.200s: %+v", outcome.Kind, outcome.Result, want, outcome.Error)
			}
		})
	}
}

func TestAResultGetsItsJSONForm(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := job(t, execute("import datetime, decimal\nreturn [decimal.Decimal('1.50'), datetime.datetime(2030, 1, 2)]"))

	outcome, _ := run(t, r, j)

	if want := `["1.50","2030-01-02T00:00:00"]`; string(outcome.Result) != want {
		t.Errorf("got %s, want %s: %+v", outcome.Result, want, outcome.Error)
	}
}

func TestResultsAreConvertedWithAWarning(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)

	for _, c := range []struct{ value, want, warning string }{
		{`[1.5, float("nan")]`, `[1.5,null]`, "result[1]: nan is not JSON"},
		{`{"x": float("-inf"), "y": (float("inf"),)}`, `{"x":null,"y":[null]}`, "result.x: -inf is not JSON"},
		{`{"days": {date(2026, 12, 31): date(2027, 1, 1)}}`, `{"days":{"2026-12-31":"2027-01-01"}}`, "result.days: a key is a date"},
		{`{2: 0, 1.5: 0, None: 0, True: 0, Decimal("0.10"): 0}`, `{"2":0,"1.5":0,"null":0,"true":0,"0.10":0}`, "result: a key is an int"},
		{`{"a": {(1, 2): "x"}}`, `{"a":{"(1, 2)":"x"}}`, "result.a: a key is a tuple"},
		{`{"day": date(2026, 12, 31)}`, `{"day":"2026-12-31"}`, ""},
	} {
		outcome, lines := run(t, r, jobFor("from datetime import date\nfrom decimal import Decimal\nreturn "+c.value))
		if string(outcome.Result) != c.want {
			t.Errorf("%s: got %s, want %s: %+v", c.value, outcome.Result, c.want, outcome.Error)
		}

		output := outputText(lines)
		if c.warning == "" && len(lines) > 0 || c.warning != "" && !strings.Contains(output, "log|WARNING belfry: "+c.warning) {
			t.Errorf("%s: got the output %q, want the warning %q", c.value, output, c.warning)
		}
	}
}

func TestResultsThatAreNotJSON(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	for name, c := range map[string]struct{ body, want string }{
		"an object":                {`return {"a": [0, object()]}`, "result.a[1]: an object is not JSON"},
		"a complex number":         {`return {"when at": 1j}`, `result["when at"]: a complex is not JSON`},
		"a set":                    {`return {1, 2}`, "result: a set is not JSON"},
		"bytes":                    {`return b"x"`, "result: a bytes is not JSON"},
		"keys that collide":        {`return {1: "x", "1": "y"}`, `two keys would both become "1"`},
		"a set after NaN":          {`return [float("nan"), {1}]`, "result[1]: a set is not JSON"},
		"a list that holds itself": {"a = []\na.append(a)\nreturn a", "nested deeper than 500 levels, or contains itself"},
		"600 nested lists":         {"a = []\nfor _ in range(600): a = [a]\nreturn a", "nested deeper than 500 levels"},
		"a lone surrogate":         {`return {"a": "\ud800"}`, "lone surrogate"},
		"a generator":              {"def rows(): yield 1\nreturn rows()", "a generator is not JSON, and its body did not run"},
		"a coroutine":              {"async def f(): pass\nreturn [f()]", "result[0]: a coroutine is not JSON"},
		"an object that exits when it is printed": {"class C:\n    def __str__(self): raise SystemExit(1)\n    __repr__ = __str__\nreturn C()", "result: a C is not JSON"},
		"a dict whose items() fails":              {"class D(dict):\n    def items(self): raise ValueError('liar')\nreturn D(a=1)", "liar"},
		"a number with too many digits":           {"import sys\ngetattr(sys, 'set_int_max_str_digits', lambda n: None)(640)\nreturn 10 ** 5000 if hasattr(sys, 'set_int_max_str_digits') else object()", ""},
	} {
		t.Run(name, func(t *testing.T) {
			err := failed(t, r, jobFor(c.body), "ResultNotJSON")
			if !strings.Contains(err.Message, c.want) {
				t.Errorf("got message %q, want it to contain %q", err.Message, c.want)
			}
		})
	}
}

// If only the result of a run cannot be stored, its failure is final. Its work is done, and a retry would do it twice.
func TestOnlyAResultThatCannotBeStoredIsFinal(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	for body, final := range map[string]bool{
		`return {1.5}`:         true,
		`return object()`:      true,
		`return "x" * 300_000`: true,
		"class D(dict):\n    def items(self): return [('a', 1)] * 2\nreturn D(a=1)":  true,
		"class D(dict):\n    def items(self): raise SystemExit('no')\nreturn D(a=1)": true,
		"class D(dict):\n    def items(self): raise MemoryError\nreturn D(a=1)":      true,
		`raise ValueError("no")`:                                         false,
		`import json; return json.dumps(object())`:                       false,
		`class ResultNotJSON(Exception): pass` + "\nraise ResultNotJSON": false,
	} {
		if outcome, _ := run(t, r, jobFor(body)); outcome.Kind != wire.Failed || outcome.Final != final {
			t.Errorf("%s: got outcome %s, final %t, want failed, final %t: %+v", body, outcome.Kind, outcome.Final, final, outcome.Error)
		}
	}
}

func TestAResultWithARepeatedKeyIsRejected(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := job(t, execute("class D(dict):\n    def items(self): return [('a', 1), ('a', 2)]\nreturn D(a=1)"))
	failed(t, r, j, "ResultNotJSON")
}

func TestLargeResultsAreRejected(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	for _, expression := range []string{`"x" * (256 * 1024 - 1)`, `"é" * (128 * 1024)`, `"x" * (20 * 1024 * 1024)`} {
		err := failed(t, r, job(t, execute("return "+expression)), "ResultTooLarge")
		if !strings.Contains(err.Message, "262144 are allowed") {
			t.Errorf("got message %q, want the limit", err.Message)
		}
	}
}

// A failed run reports the type, the message and the traceback of the error, without lines of Belfry.
func TestErrors(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	for name, c := range map[string]struct {
		code, kind, message string
		traceback           []string
	}{
		"an error in another function": {
			"def helper(n):\n    return 1 / n  # the culprit\n\ndef execute(current_user, **kwargs):\n    return helper(0)\n",
			"ZeroDivisionError", "division by zero",
			[]string{`File "<function send mail v1>", line 5, in execute`, "return helper(0)", "return 1 / n  # the culprit"},
		},
		"an error with a cause": {
			execute("try:\n    {}['x']\nexcept KeyError as e:\n    raise RuntimeError('y') from e"),
			"RuntimeError", "y", []string{"KeyError: 'x'", "direct cause", "RuntimeError: y"},
		},
		"an error class of the module":        {"class Mine(Exception): pass\n" + execute("raise Mine('a', 1)"), "Mine", "('a', 1)", nil},
		"an error whose __str__ fails":        {"class Mine(Exception):\n    def __str__(self): raise ValueError\n" + execute("raise Mine"), "Mine", "no readable message", nil},
		"sys.exit with a status":              {execute("import sys; sys.exit(3)"), "SystemExit", "3", []string{"in execute"}},
		"KeyboardInterrupt":                   {execute("raise KeyboardInterrupt"), "KeyboardInterrupt", "", nil},
		"endless recursion":                   {execute("def down(n): return down(n + 1) + 1\nreturn down(0)"), "RecursionError", "maximum recursion depth", []string{"in execute", "in down"}},
		"an error while the module is loaded": {"x = 1\nraise OSError('at load')\n" + execute("pass"), "OSError", "at load", []string{"line 2, in <module>", "raise OSError"}},
		"sys.exit while the module is loaded": {"exit_ = __import__('sys').exit\nexit_(1)\n" + execute("pass"), "SystemExit", "1", nil},
		"sys.exit with a message":             {execute("import sys; sys.exit('no such file')"), "SystemExit", "no such file", nil},
		"a syntax error":                      {"def execute(current_user, **kwargs)\n    pass\n", "SyntaxError", "", []string{`File "<function send mail v1>", line 1`}},
		"no function execute":                 {"x = 1\n", "ExecuteMissing", "def execute(current_user, **kwargs): at the top level and put your code inside it", nil},
		"execute is a number":                 {"execute = 1\n", "ExecuteMissing", "", nil},
		"a parameter without a value":         {"def execute(current_user, must, **kwargs): pass", "TypeError", "'must'", nil},
		"a missing module":                    {execute("import no_such_module"), "ModuleNotFoundError", "no_such_module", nil},
		"a lone surrogate in the message":     {execute(`raise ValueError("\ud800")`), "ValueError", `\ud800`, nil},
		"a subclass of BaseException":         {"class B(BaseException): pass\n" + execute("raise B('b')"), "B", "b", nil},
		"GeneratorExit":                       {execute("raise GeneratorExit"), "GeneratorExit", "", nil},
	} {
		t.Run(name, func(t *testing.T) {
			err := failed(t, r, job(t, c.code), c.kind)
			if !strings.Contains(err.Message, c.message) {
				t.Errorf("got message %q, want it to contain %q", err.Message, c.message)
			}
			for _, want := range c.traceback {
				if !strings.Contains(err.Traceback, want) {
					t.Errorf("got a traceback without %q:\n%s", want, err.Traceback)
				}
			}
			if strings.Contains(err.Traceback, "belfry_shim") {
				t.Errorf("got a traceback with lines of the shim:\n%s", err.Traceback)
			}
		})
	}
}

func TestLongErrorsAreCut(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	err := failed(t, r, job(t, execute(`raise ValueError("é" * 1000000)`)), "ValueError")
	if len(err.Message) > wire.MessageBytesMax || len(err.Traceback) > wire.TracebackBytesMax {
		t.Errorf("got %d bytes of message and %d of traceback, want at most %d and %d", len(err.Message), len(err.Traceback), wire.MessageBytesMax, wire.TracebackBytesMax)
	}
	if !strings.Contains(err.Message, "bytes cut") || !strings.Contains(err.Traceback, "in execute") {
		t.Errorf("got message %.200q and traceback %.200q, want a note of the cut and the failed function", err.Message, err.Traceback)
	}
}

func TestDataCannotReplaceTheCurrentUser(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := job(t, execute("return 1"))
	j.Data = jsontext.Value(`{"current_user":"mallory"}`)
	failed(t, r, j, "TypeError")
	j.Data = jsontext.Value(`{"self":1,"cls":2,"record":3}`)
	var n int
	completed(t, r, j, &n)
}
