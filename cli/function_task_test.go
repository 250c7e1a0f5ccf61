package cli

import (
	"strings"
	"testing"
)

func TestFunctionCommandsShowTheModuleOfATask(t *testing.T) {
	const task = `{"name":"mail","version":1,"code":"","timeout":"0s","task":{"name":"shop.mail","module":"shop.tasks","signature":"to"}}`

	b := startBelfry(t)
	for _, c := range []struct{ command, response, want string }{
		{"function list", `{"records":[` + task + `]}`, "mail shop.tasks 1 - none none"},
		{"function list", `{"records":[{"name":"stored"}]}`, "NAME VERSION"},
		{"function get mail", task, "code in shop.tasks timeout none task name shop.mail module shop.tasks signature to"},
		{"function versions mail", `{"versions":[` + task + `]}`, "- shop.mail(to)"},
	} {
		b.onRequest = func(string, []byte) string { return c.response }

		_, out, errs := run(t, strings.Fields(c.command)...)
		if !strings.Contains(strings.Join(strings.Fields(out), " "), c.want) {
			t.Errorf("%s: got %s%s, want %q", c.command, out, errs, c.want)
		}
	}
}
