package project_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/project"
)

func blockWith(lines string) string {
	return "# /// script\n# " + strings.ReplaceAll(lines, "\n", "\n# ") + "\n# ///\npass\n"
}

func TestAMisspelledTableIsNamed(t *testing.T) {
	for _, c := range []struct{ code, want string }{
		{blockWith("[tools.belfry]"), `a.py:2: invalid: "tools.belfry" looks like a typo`},
		{blockWith("[tool.Belfry]"), `"tool.Belfry"`},
		{blockWith("[tool.belrfy]"), `"tool.belrfy"`},
		{blockWith("[belfry]"), `"belfry"`},
		{blockWith("[tool-belfry]"), `"tool-belfry"`},
		{blockWith("[tool belfry]"), `"[tool belfry]"`},
		{blockWith("[tool.belfry"), `"[tool.belfry"`},
		{blockWith("tool.belfry"), `"tool.belfry"`},
		{blockWith("[tools.belfry]\ntimeout = 90s"), `"[tools.belfry]"`},
		{function("[[tool.belfy.trigger]]"), `a.py:3: invalid: "tool.belfy"`},
		{function("[[tool.trigger]]"), `"tool.trigger"`},
		{"# ///script\n# [tool.belfry]  # mine\n# ///\n", "stands outside"},
		{"# /// script\n#\u00a0[tool.belfry]\n# ///\n", "a.py:2: invalid: the line has a no-break space"},
		{"# ///\u00a0script\n# [tool.belfry]\n# ///\n", "a.py:1: invalid: the line has a no-break space"},

		{function("[tool.belfry-lint]"), "<nil>"},
		{blockWith("dependencies = ['belfry']\n[tool.ruff]\nbelfry = 1"), "<nil>"},
		{"# [belfry]\n# tool.belfry\n# [tool.belfry] makes a function\n# ['tool', 'belfry']\n", "<nil>"},
	} {
		_, err := project.Open(write(t, files{"a.py": c.code}), onlyUTF8)
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%q: got %v, want %s", c.code, err, c.want)
		}
	}
}

func TestACharacterThatBreaksTOMLIsNamed(t *testing.T) {
	for line, want := range map[string]string{
		"was =\u00a0'a'": "no-break space", "was\u00a0= 'a'": "no-break space", "\u00a0was = 'a'": "no-break space", "was = 'ä'\u00a0": "no-break space",
		"was = 1\u00a0": "no-break space", "was = “a”": "curly quote", "was = \"a”": "straight quotes", "\u200bwas = 'a'": "invisible", "was ＝ 'a'": "wide character",
		"was = –1": "long dash", "wäs = 'a'": "'ä' outside of quotes", "was = 90s # a – b": "straight quotes",
	} {
		for _, given := range []files{{"belfry.toml": named + "\n" + line + "\n"}, {"a.py": function(line)}} {
			_, err := project.Open(write(t, given), onlyUTF8)
			if got := fmt.Sprint(err); !strings.Contains(got, ":3: ") || !strings.Contains(got, want) {
				t.Errorf("%q: got %v, want %s in line 3", given, err, want)
			}
		}
	}
}

func TestValidFilesThatMisleadGetAWarning(t *testing.T) {
	for want, given := range map[string]files{
		"[belfry.toml:3: limit.0.name has a no-break space":     {"belfry.toml": named + "[[limit]]\nname = 'a\u00a0b'"},
		"[a.py:3: tool.belfry.name has an accent as a separate": {"a.py": function("name = 'Bu\u0308ro'")},
		"[a.py:6: [[tool.belfry.trigger]] stands outside":       {"a.py": function("") + "# [[tool.belfry.trigger]]\n"},
		"[]": {"a.py": function(`description = "Büro\u00a0– “a”"` + " # \u00a0")},
	} {
		p, err := project.Open(write(t, given), onlyUTF8)
		if err != nil {
			t.Fatal(err)
		}

		if got := fmt.Sprint(p.Warnings()); !strings.HasPrefix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
