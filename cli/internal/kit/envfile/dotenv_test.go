package envfile

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/sys/logging"
)

func TestValuesAreThoseOfDotenvAndDoubtfulOnesGetAWarning(t *testing.T) {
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
		{line: `KEY=C:\\hunter\new\`, value: `C:\\hunter\new\`},
		{line: "KEY=\"{\n\\\"hunter\\\"\n}\"", value: "{\n\"hunter\"\n}"},
		{line: "KEY=hunter\u00a0# c", value: "hunter\u00a0# c"},

		{`KEY="hunter\n2"`, "hunter\n2", "backslash escapes"},
		{`KEY="hunter\\2"`, `hunter\2`, "backslash escapes"},
		{`KEY='hunter\\2'`, `hunter\2`, "backslash escapes"},
		{`KEY="C:\hunter\\"`, `C:\hunter\`, "backslash escapes"},
		{`KEY="hunter\" # 2"`, `hunter" # 2`, "backslash escapes"},
		{"KEY='hunter\\'\n# users'", "hunter'\n# users", "backslash escapes"},
		{`KEY=${FIRST}/hunter`, `${FIRST}/hunter`, "does not replace"},
		{`KEY='${FIRST:-hunter}'`, `${FIRST:-hunter}`, "does not replace"},
	} {
		var log strings.Builder
		env, err := parseEnv("env-file", "f", "FIRST='a\nb'\n"+c.line+"\nLAST=1", slog.New(slog.NewTextHandler(&log, nil)))
		if err != nil || env["KEY"] != c.value || env["LAST"] != "1" {
			t.Errorf("%s: got %q, %v, want the value %q", c.line, env, err, c.value)
		}

		got := log.String()
		warned := strings.Contains(got, "KEY in line 3")
		if warned != (c.warning != "") || !strings.Contains(got, c.warning) || strings.Contains(got, "hunter") {
			t.Errorf("%s: got the log %q, want the warning %q, and no value", c.line, got, c.warning)
		}
	}
}

func TestTheLaterOfTwoLinesWinsWithAWarning(t *testing.T) {
	var log strings.Builder
	env, err := parseEnv("env-file", "f", "A=1\nA=2", slog.New(slog.NewTextHandler(&log, nil)))
	if err != nil || env["A"] != "2" || !strings.Contains(log.String(), "A in line 2") {
		t.Errorf("got %q, %v, and the log %q", env, err, &log)
	}
}

func TestAReservedNameGetsAWarning(t *testing.T) {
	var log strings.Builder
	_, err := parseEnv("env-file", "f", "A=1\nTZ=Europe/Berlin", slog.New(slog.NewTextHandler(&log, nil)))
	if err != nil || !strings.Contains(log.String(), ": TZ in line 2") {
		t.Errorf("got %v, and the log %q", err, &log)
	}
}

func TestTheLogOfAServerFoldsNoLineAway(t *testing.T) {
	var written strings.Builder
	log := slog.New(logging.Fold(slog.NewTextHandler(&written, nil)))

	for _, text := range []string{"A=${X}\nB=${X}\nC=\"\\n\"", "D=${X}"} { // a start and a reload
		if _, err := parseEnv("env-file", "f", text, log); err != nil {
			t.Fatal(err)
		}
	}

	for _, want := range []string{"A in line 1", "B in line 2", "C in line 3", "D in line 1"} {
		if !strings.Contains(written.String(), want) {
			t.Errorf("the log does not name %s: %s", want, &written)
		}
	}
}
