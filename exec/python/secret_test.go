package python_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/testing/setting"
)

// Secrets are masked in output and errors, in whatever way the code encodes them.
func TestSecretsAreConcealed(t *testing.T) {
	t.Parallel()
	const key = `p%C3 "ü`
	r := open(t, python.Config{Secrets: map[string]string{
		"TOKEN": "hunter2-xyzzy", "ODD": key + `\o'&<b>`, "LINES": "line one\nline two", "FOLDED": `begin key\nmiddle+/key\nend key`,
		"PIN": "123", "SWITCH": "true", "UMLAUT": "Grünkohl-2026!", "MIXED": "für 5\u00a0€", "LONG": strings.Repeat("long", 2500),
	}})
	jobFor := warmJobs(t)
	for name, c := range map[string]struct{ body, output string }{
		"in a line":                                  {`print("token:", TOKEN)`, "token: ***"},
		"several times in a line":                    {`print(TOKEN + TOKEN, TOKEN)`, "****** ***"},
		"written to the descriptor":                  {`os.write(1, TOKEN.encode() + b"\n")`, "***"},
		"with special characters":                    {`print(ODD)`, "***"},
		"in repr":                                    {`print([ODD], [ODD.encode()])`, "['***'] [b'***']"},
		"in JSON":                                    {`print(json.dumps({"k": ODD}), json.dumps(ODD, ensure_ascii=False))`, `{"k": "***"} "***"`},
		"in JSON in JSON":                            {`print(json.dumps(json.dumps([ODD])))`, `"[\"***\"]"`},
		"in a URL":                                   {`print("/?k=" + quote(ODD) + "&l=" + re.sub("%..", lambda m: m[0].lower(), quote(ODD, safe="")))`, "/?k=***&l=***"},
		"in a form":                                  {`print(urlencode({"k": ODD, "l": LINES.split("\n")[0]}))`, "k=***&l=***"},
		"in a URL in JSON":                           {`print(json.dumps(quote(ODD)))`, `"***"`},
		"in HTML":                                    {`print("<p>" + html.escape(ODD))`, "<p>***"},
		"in base64":                                  {`print(b64encode(TOKEN.encode()).decode().rstrip("="))`, "***Q"},
		"in basic authentication":                    {`print("Basic", b64encode(b"ada:" + TOKEN.encode()).decode()); print("Basic", b64encode(b"al:" + TOKEN.encode()).decode())`, "Basic YWRhOm***k=\nBasic YWw6***Q=="},
		"in base64 for URLs":                         {`print(urlsafe_b64encode(b"\xff" + ODD.encode() + b"\xff").decode()[2:])`, "***v8="},
		"with several lines":                         {`print(LINES)`, "***\n***"},
		"with line ends written as \\n":              {`print(FOLDED.replace("\\n", "\n")); print(FOLDED)`, "***\n***\n***\n***"},
		"in a line that is cut":                      {`print("x" * (16 * 1024 - 5) + TOKEN)`, strings.Repeat("x", 16*1024-5) + "***"},
		"of 10,000 bytes":                            {`print(LONG * 3)`, "*********"},
		"in base64 of Latin-1":                       {`print("Basic", b64encode(("bob:" + UMLAUT).encode("latin-1")).decode())`, "Basic Ym9iOk***"},
		"in a URL in Latin-1":                        {`print(quote(UMLAUT, encoding="latin-1"))`, "***"},
		"in bytes in Latin-1":                        {`print(UMLAUT.encode("latin-1"))`, "b'***'"},
		"in ascii()":                                 {`print(ascii(UMLAUT), ascii(MIXED), ascii([ODD]))`, "'***' '***' ['***']"},
		"in repr with a character in escapes":        {`print(repr(MIXED), json.dumps(repr(MIXED)))`, `'***' "'***'"`},
		"too short to be masked":                     {`print(PIN)`, "123"},
		"a word of JSON, which is not masked":        {`print(json.dumps({"ok": True}))`, `{"ok": true}`},
		"a variable that the function does not name": {`print(os.environ.get("OTHER"))`, "None"},
	} {
		t.Run(name, func(t *testing.T) {
			j := jobFor("import html, json, os, re\nfrom base64 import b64encode, urlsafe_b64encode\nfrom urllib.parse import quote, urlencode\nglobals().update(os.environ)\n" + c.body)
			j.Env = []string{"TOKEN", "ODD", "LINES", "FOLDED", "PIN", "SWITCH", "LONG", "UMLAUT", "MIXED"}
			var output []string
			for _, l := range completed(t, r, j, new(any)) {
				output = append(output, l.Text)
			}
			if got := strings.Join(output, "\n"); name == "in a line that is cut" && strings.ReplaceAll(got, "\n", "") != c.output || name != "in a line that is cut" && got != c.output {
				t.Errorf("got output %.300q, want %.300q", got, c.output)
			}
		})
	}
	j := jobFor(`import os; raise KeyError("the key is " + os.environ["ODD"])`)
	j.Env = []string{"ODD"}
	if err := failed(t, r, j, "KeyError"); err.Message != "'the key is ***'" || strings.Contains(err.Traceback, "p%C3") {
		t.Errorf("got error %+v, want the secret masked", err)
	}
}

// Belfry cuts the middle of a long message. If the cut divides a secret, both parts are masked.
func TestASecretAtACutIsMasked(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{Secrets: map[string]string{"TOKEN": "hunter2-xyzzy"}})
	jobFor := warmJobs(t)
	for before := range 14 {
		j := jobFor(fmt.Sprintf(`import os; raise ValueError("a" * %d + os.environ["TOKEN"] + "b" * 5000 + os.environ["TOKEN"] + "c" * %d)`, 2016-before, 2016-before))
		j.Env = []string{"TOKEN"}
		if err := failed(t, r, j, "ValueError"); strings.Contains(err.Message, "hunt") || strings.Contains(err.Message, "yzzy") {
			t.Errorf("with %d bytes before the cut: got a part of the secret in %q", before, strings.Trim(err.Message, "abc"))
		}
	}
}

func TestAMissingVariableIsNamed(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := job(t, execute("return 1"))
	j.Env = []string{"NOT_GIVEN"}
	if err := failed(t, r, j, "VariableMissing"); !strings.Contains(err.Message, "NOT_GIVEN") {
		t.Errorf("got error %q, want the name of the variable", err.Message)
	}
}

// If code reads a variable that its function does not name, the error says how to get it.
func TestAnUnnamedVariableIsExplained(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r, jobFor := open(t, python.Config{Env: map[string]string{"MODE": "fast"}}), warmJobs(t)
	if err := failed(t, r, jobFor("import os; os.environ['MODE']"), "KeyError"); !strings.Contains(err.Message, "--env MODE") {
		t.Errorf("got error %q, want the hint --env MODE", err.Message)
	}
	if err := failed(t, r, jobFor("{}['MODE']"), "KeyError"); err.Message != "'MODE'" {
		t.Errorf("got error %q for a dict, want no hint", err.Message)
	}
}
