package python_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
)

func TestWarmWorkersGetTheNewValueOfAStoredSecret(t *testing.T) {
	r := open(t, python.Config{})

	for _, shared := range []bool{false, true} {
		j := job(t, "import os\nKEY = os.environ['KEY']\n"+execute("return KEY"))
		j.Env = []string{"KEY"}
		j.Shared = shared

		j.Secrets = []wire.Secret{{Name: "KEY", Value: "old"}}
		wantRun(t, r, j, `"old"`, wire.ColdFirst)
		wantRun(t, r, j, `"old"`, "")

		j.Secrets = []wire.Secret{{Name: "KEY", Value: "a=b"}}
		wantRun(t, r, j, `"a=b"`, wire.ColdReload)

		j.Secrets = nil
		failed(t, r, j, "VariableMissing")
	}
}

func TestTheExecutorsVariablesWinOverStoredSecrets(t *testing.T) {
	r := open(t, python.Config{Env: map[string]string{"A": "a"}, Secrets: map[string]string{"B": "b"}})
	j := job(t, execute("import os\nreturn os.environ['A'] + os.environ['B']"))
	j.Env = []string{"A", "B"}
	j.Secrets = []wire.Secret{{Name: "A", Value: "stored"}, {Name: "B", Error: "no key"}}
	wantRun(t, r, j, `"ab"`, wire.ColdFirst)

	r.Reload(nil, nil)
	failed(t, r, j, "SecretUnreadable")

	j.Secrets = []wire.Secret{{Name: "A", Value: strings.Repeat(`"`, 32<<10)}, {Name: "B", Value: strings.Repeat(`"`, 32<<10)}}
	failed(t, r, j, "SecretsTooLarge")
}

func TestAResultKeepsAllButItsStoredSecrets(t *testing.T) {
	r := open(t, python.Config{})
	j := job(t, execute("import os, urllib.parse\nreturn eval(kwargs['code'], dict(os.environ, quote=urllib.parse.quote))"))
	j.Env = []string{"KEY", "PIN", "MODE"}
	j.Secrets = []wire.Secret{{Name: "KEY", Value: "a \"long\"\nkey é"}, {Name: "PIN", Value: "12345678"}, {Name: "MODE", Value: "prod"}}

	for code, want := range map[string]string{
		"[KEY, 2**70, 0.1, None, MODE]": `["***",1180591620717411303424,0.1,null,"prod"]`,
		"{KEY: '?k=' + quote(KEY)}":     `{"***":"?k=***"}`,
		"[int(PIN)]":                    `["***"]`,
		"{KEY: 1, PIN: 2}":              `"***"`,
	} {
		o, lines := run(t, r, j.with(`{"code":"`+code+`"}`))
		if string(o.Result) != want || !strings.Contains(outputText(lines), "the result contains the secret") {
			t.Errorf("%s gives %s, want %s and a warning: %+v\n%s", code, o.Result, want, o.Error, outputText(lines))
		}
	}
}
