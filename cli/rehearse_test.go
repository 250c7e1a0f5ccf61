//go:build !windows

package cli

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
)

func TestRehearseUsesTheSettingsOfAProject(t *testing.T) {
	setting.Long(t)
	const code = `import os, time, valstorm
def execute(current_user, call=None, **rest):
    if call: return valstorm.call(call)
    run = valstorm.run
    names = [name for name in ("BANK", "MODE") if name in os.environ]
    return "%s, %d tries, %d hours, %s" % (run.function, run.max_attempts, round((run.deadline.timestamp() - time.time()) / 3600), names)
`
	block := func(keys string) string {
		return "# /// script\n# [tool.belfry]\n# " + strings.ReplaceAll(keys, "; ", "\n# ") + "\n# ///\n" + code
	}
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"belfry.toml": "project = \"shop\"\n[[function]]\nfile = \"named.py\"\ntimeout = \"4h\"\n",
		"vars.env":    "BANK=a\nMODE=b\n",
		"set.py":      block(`name = "charge"; timeout = "2h"; retry = { max_attempts = 3 }; env = ["BANK"]; pool = "billing"`),
		"missing.py":  block(`env = ["NOPE"]`),
		"wrong.py":    block(`timeout = "soon"`),
		"named.py":    code,
		"plain.py":    code,
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct{ args, want string }{
		{"set.py", "charge, 3 tries, 2 hours, ['BANK']"},
		{"set.py --timeout 5h --retry 7 --env MODE", "charge, 7 tries, 5 hours, ['MODE']"},
		{"named.py", "named, 1 tries, 4 hours, []"},
		{"plain.py", "plain, 1 tries, 0 hours, ['BANK', 'MODE']"},
		{`plain.py --function other=set.py --data '{"call": "other"}'`, "other, 3 tries, 2 hours, ['BANK']"},
		{"missing.py", "VariableMissing"},
		{"wrong.py", "function wrong: "},
	} {
		var out bytes.Buffer
		mainOnTestDay(t, words("function rehearse --sandbox process --env-file vars.env "+c.args), &bytes.Buffer{}, &out, &out)
		if !strings.Contains(out.String(), c.want) {
			t.Errorf("%s prints\n%s\nwant %s", c.args, &out, c.want)
		}
	}
}
