package record_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/record"
)

func TestParametersAreReadFromTheCode(t *testing.T) {
	const plain = "def execute(current_user, to, **rest):\n    pass\n"
	for code, want := range map[string]string{ // a ? follows an optional one
		plain:                                             "to",
		"\ufeff" + plain:                                  "to",
		"import os\r\n\r\nasync " + plain:                 "to",
		"@cache\ndef other(a): pass\n" + plain:            "to",
		"def execute(current_user, a): 1\n" + plain:       "to",
		strings.Repeat("# a long head\n", 2000) + plain:   "to",
		"def execute(current_user: User, **kwargs): pass": "",
		"def execute(current_user, /, größe, b=1, *more, c, d: int = 2, **rest): pass":                                                                   "größe b? c d?",
		"def execute(current_user, *, a: Dict[str, int], b: Annotated[int, f(x=1)], **rest) -> None: pass":                                               "a b",
		"def execute(\n  current_user,  # who, (\n  # the text\n  a='x, \\')',\n  b=\"\"\"\n,\"\"\",\n  c=lambda x, y: {x: (1, 2)},\n  **rest,\n): pass": "a? b? c?",
		"@inject\n" + plain:                  "",
		"@inject(\n    to=1,\n)\n\n" + plain: "",
		plain + "    rest['cc']\n":           "to",
		"from mail import execute":           "",
		"class A:\n    " + plain:             "",
		"def execute(current_user, to":       "",
	} {
		var got []string
		for _, p := range record.Parameters(code) {
			got = append(got, p.Name+map[bool]string{false: "?"}[p.Required])
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%.200q has %q, want %q", code, got, want)
		}
	}
}
