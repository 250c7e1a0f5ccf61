package cli

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
)

func TestTheProjectOfACommand(t *testing.T) {
	b := startBelfry(t)

	for _, c := range []struct {
		variable, line string
		project        string // of all requests
		refusal        string // before the first request
	}{
		{variable: "shop", line: "item list", project: "shop"},
		{variable: "shop", line: "item list --project crm", project: "crm"},
		{variable: "shop", line: "item cancel-many --function mail --yes", project: "shop"},
		{variable: "shop", line: "api run.cancel_many", project: "shop"},
		{variable: "shop", line: "cluster reload", project: "shop"},
		{variable: "shop", line: "secret list"},
		{variable: "shop", line: "audit events"},
		{line: "audit events --project shop", project: "shop"},
		{variable: "shop", line: "rule replay lead --since 1h"},
		{variable: "shop", line: "export " + t.TempDir()},
		{variable: "shop", line: "audit events --all"},
		{variable: "shop", line: "audit events --project crm", project: "crm"},
		{variable: "", line: "item list"},

		{variable: "", line: "item cancel-many --function mail --yes", refusal: "BELFRY_PROJECT is empty"},
		{variable: " ", line: "api run.cancel_many", refusal: "BELFRY_PROJECT is empty"},
		{variable: "shop", line: "item cancel-many --function mail --yes --project=", refusal: "--project is empty"},
		{variable: "shop", line: `api item.list {"project":"crm"}`, refusal: "another project"},
		{line: "secret list --project shop", refusal: "cannot be limited to a project"},
		{line: "user create --id ann --project shop", refusal: "cannot be limited to a project"},
		{line: "rule replay alarm --since 1h --project shop", refusal: "cannot be limited to a project"},
		{line: "--project shop apply .", refusal: "cannot be limited to a project"},
	} {
		t.Setenv("BELFRY_PROJECT", c.variable)

		status, _, errs := run(t, strings.Fields(c.line)...)
		requests := b.takeRequests()

		isRefused := len(requests) == 0 && status != cmdkit.ExitDone
		if isRefused != (c.refusal != "") || !strings.Contains(errs, c.refusal) {
			t.Errorf("%+v: got status %d, %q and the requests %q", c, status, errs, requests)
		}

		for _, request := range requests {
			_, rest, _ := strings.Cut(request, `"project":"`)
			if project, _, _ := strings.Cut(rest, `"`); project != c.project {
				t.Errorf("%+v: it has sent %s", c, request)
			}
		}
	}
}

func TestARefusalSaysThatTheVariableHasChosenTheProject(t *testing.T) {
	b := startBelfry(t)
	b.onRequest = func(string, []byte) string {
		return `{"error":{"code":"not_found","field":"project","message":"there is no project \"shop\""}}`
	}
	t.Setenv("BELFRY_PROJECT", "shop")

	for line, want := range map[string]bool{"item list": true, "item list --project shop": false} {
		status, _, errs := run(t, strings.Fields(line)...)
		if status != cmdkit.ExitFailed || strings.Contains(errs, "BELFRY_PROJECT") != want {
			t.Errorf("%s: got status %d and %q", line, status, errs)
		}
	}
}
