package cli

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
)

func TestTheValueOfASecretComesFromStandardInput(t *testing.T) {
	b := startBelfry(t)
	for name, c := range map[string]struct{ args, input, sent string }{
		"echo":                {"KEY", "s3cret\n", `s3cret`},
		"no line break":       {"KEY", "s3cret", `s3cret`},
		"Notepad":             {"KEY", "\uFEFFs3cret\r\n\r\n", `s3cret`},
		"PowerShell":          {"KEY", "\xff\xfea\x00\xfc\x00\r\x00\n\x00", `aü`},
		"spaces and quotes":   {"KEY", " 's3cret' \n", ` 's3cret' `},
		"PEM":                 {"KEY", "-----BEGIN X-----\r\ns3cret\r\n-----END X-----\r\n", `-----BEGIN X-----\ns3cret\n-----END X-----\n`},
		"blank lines":         {"KEY", " \ns3cret\n \t\n", `s3cret`},
		"CR, no last break":   {"KEY", "a\rs3cret", `a\ns3cret\n`},
		"raw":                 {"KEY --raw", "s3cret\r\n", `s3cret\r\n`},
		"an unset variable":   {"KEY", "\n", ""},
		"a binary file":       {"KEY", "s3cret\x80", ""},
		"half a character":    {"KEY", "\xff\xfea\x00b", ""},
		"a coding line":       {"KEY", "# coding: latin-1\né", `# coding: latin-1\né\n`},
		"a large file":        {"KEY", strings.Repeat("s3cret", 100_000), ""},
		"a value as argument": {"KEY s3cret", "x", ""},
		"an assignment":       {"KEY=s3cret", "x", ""},
	} {
		var output bytes.Buffer
		status := mainOnTestDay(t, strings.Fields("secret set "+c.args), strings.NewReader(c.input), &output, &output)
		requests := b.takeRequests()

		switch {
		case strings.Contains(output.String(), "s3cret"):
			t.Errorf("%s: the output has the value: %.200s", name, &output)
		case c.sent == "" && (status != 2 || len(requests) > 0):
			t.Errorf("%s: got status %d and %d requests, want a refusal", name, status, len(requests))
		case c.sent != "" && (status != cmdkit.ExitDone || !slices.Contains(requests, `admin secret.set {"name":"KEY","value":"`+c.sent+`"}`)):
			t.Errorf("%s: got status %d and the requests %q, want the value %s", name, status, requests, c.sent)
		}
	}
}

func TestADashTakesTheValueOfAVariableFromStandardInput(t *testing.T) {
	b := startBelfry(t)
	for args, sent := range map[string]string{"A -": "piped", "A=-": "-"} {
		var output bytes.Buffer
		mainOnTestDay(t, strings.Fields("variable set "+args), strings.NewReader("piped\n"), &output, &output)

		if requests := b.takeRequests(); !slices.Contains(requests, `admin variable.set {"name":"A","value":"`+sent+`"}`) {
			t.Errorf("%s: got the requests %q and the output %q, want the value %s", args, requests, &output, sent)
		}
	}
}
