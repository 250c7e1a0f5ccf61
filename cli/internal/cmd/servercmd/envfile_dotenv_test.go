package servercmd

import (
	"log/slog"
	"strings"
	"testing"
)

func TestALineMeansTheSameAsToDotenvOrGetsAWarning(t *testing.T) {
	for _, c := range []struct{ line, value, warning string }{
		{line: `KEY=hunter\n2`, value: `hunter\n2`},
		{line: `KEY='hunter\n2'`, value: `hunter\n2`},
		{line: `KEY="hunter\d \"2\""`, value: `hunter\d "2"`},
		{line: "KEY=\"hunter\n2\" # c", value: "hunter\n2"},
		{line: `KEY=$hunter ${2:3}`, value: `$hunter ${2:3}`},
		{line: `KEY= # hunter`},
		{line: `KEY="hunter"# c`, value: "hunter"},
		{line: `KEY='hunter\'s'`, value: "hunter's"},
		{line: `export 'KEY'=hunter`, value: "hunter"},

		{`KEY="hunter\n2"`, `hunter\n2`, "keeps backslashes"},
		{`KEY="hunter\\2"`, `hunter\\2`, "keeps backslashes"},
		{`KEY='hunter\\2'`, `hunter\\2`, "keeps backslashes"},
		{`KEY="C:\hunter\"`, `C:\hunter\`, "keeps backslashes"},
		{`KEY=${FIRST}/hunter`, `${FIRST}/hunter`, "does not replace"},
		{`KEY='${FIRST:-hunter}'`, `${FIRST:-hunter}`, "does not replace"},
		{"KEY=hunter\u00a0# c", "hunter\u00a0# c", "white space"},
	} {
		var log strings.Builder
		env, err := parseEnv("env-file", "f", "FIRST='a\nb'\n"+c.line+"\nLAST=1", slog.New(slog.NewTextHandler(&log, nil)))
		if err != nil || env["KEY"] != c.value || env["LAST"] != "1" {
			t.Errorf("%s: got %q, %v, want the value %q", c.line, env, err, c.value)
		}

		got := log.String()
		warned := strings.Contains(got, "line=3 variable=KEY")
		if warned != (c.warning != "") || !strings.Contains(got, c.warning) || strings.Contains(got, "hunter") {
			t.Errorf("%s: got the log %q, want the warning %q, and no value", c.line, got, c.warning)
		}
	}
}

func TestTheLaterOfTwoLinesWinsWithAWarning(t *testing.T) {
	var log strings.Builder
	env, err := parseEnv("env-file", "f", "A=1\nA=2", slog.New(slog.NewTextHandler(&log, nil)))
	if err != nil || env["A"] != "2" || !strings.Contains(log.String(), "line=2 variable=A") {
		t.Errorf("got %q, %v, and the log %q", env, err, &log)
	}
}
