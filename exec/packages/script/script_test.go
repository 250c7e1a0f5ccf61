package script_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/exec/packages/script"
)

const whole = "#!/usr/bin/env python\n# /// script\n# requires-python = \">=3.9\"\n# dependencies = [\"a>=1\", \"b\"]\n#\n# [tool.belfry]\n# ///\n# a comment\nimport a\n"

func TestABlockIsReadAsEditorsSaveIt(t *testing.T) {
	for name, code := range map[string]string{
		"plain":           whole,
		"CRLF":            strings.ReplaceAll(whole, "\n", "\r\n"),
		"trailing spaces": strings.ReplaceAll(whole, "\n", " \n"),
		"byte order mark": "\ufeff" + whole,
	} {
		b, err := script.Parse(code)
		if err != nil || !b.Belfry || b.Line != 3 || b.RequiresPython != ">=3.9" || !slices.Equal(b.Dependencies, []string{"a>=1", "b"}) {
			t.Errorf("%s: %+v, %v", name, b, err)
		}
	}
}

func TestOnlyABlockForBelfryCanBeWrong(t *testing.T) {
	for block, line := range map[string]int{
		"# dependencies = [\n# TABLE\n# ///\n":                4,
		"#\n# dependencies = \"a\"\n# TABLE\n# ///\n":         3,
		"# dependencies = [1]\n# TABLE\n# ///\n":              2,
		"# requires-python = 3.9\n# TABLE\n# ///\n":           2,
		"# TABLE\n# timeout = 90s\n# ///\n":                   3,
		"# TABLE\n# timeout = \"1s\"\n# timeout = 1\n# ///\n": 4,
		"# TABLE\n\n# ///\n":                                  1,
	} {
		_, err := script.Parse("# /// script\n" + strings.Replace(block, "TABLE", "[tool.belfry]", 1))
		if wrong, ok := errors.AsType[*script.Error](err); !ok || wrong.Line > line || wrong.Line < line-1 {
			t.Errorf("%q: %v, want a fault near line %d", block, err, line)
		}
		if b, err := script.Parse("# /// script\n" + strings.Replace(block, "TABLE", "[tool.other]", 1)); err != nil || b.Belfry {
			t.Errorf("%q of another tool: %+v, %v", block, b, err)
		}
	}
}

func TestAFaultLiesWithinTheFile(t *testing.T) {
	lines := []string{"# /// script", "# ///", "#", "", "# [tool.belfry]", "# [[tool.belfry.trigger]]", `# a = """`, "# dependencies = [", "# ]", "x = 1", "#\r"}
	rapid.Check(t, func(t *rapid.T) {
		code := rapid.SliceOf(rapid.SampledFrom(lines)).Draw(t, "lines")
		_, err := script.Parse(strings.Join(code, "\n"))
		if wrong, ok := errors.AsType[*script.Error](err); ok && (wrong.Line < 1 || wrong.Line > len(code)) {
			t.Fatal(err)
		}
	})
}
