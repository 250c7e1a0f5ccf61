package cluster_test

import (
	"encoding/json/jsontext"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestADryRunAnswersAsTheRequestWouldAndStoresNothing(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	r.run(0, "user create --id vic --name Vic")
	r.run(0, "user set-role vic viewer")
	before := r.all()
	const trigger = `"name": "x", "cron_schedule": "@daily", "dry_run": true`
	for request, want := range map[string]string{
		`admin function.update {"id": "report", "timeout": "120s", "dry_run": true}`:                         `"changed_by_hand":["timeout"]`,
		`admin trigger.delete {"id": "nightly", "dry_run": true}`:                                            `"deleted":true`,
		`admin function.delete {"id": "report", "dry_run": true}`:                                            "in_use",
		`admin trigger.create {` + trigger + `, "function": "fun_new"}`:                                      "not_found",
		`admin trigger.create {` + trigger + `, "function": "fun_new", "assume": ["fun_new"]}`:               `"next_run"`,
		`admin trigger.create {` + trigger + `, "function": "report", "running_user": "u", "assume": ["u"]}`: "not_found",
		`admin limit.update {"id": "mail", "functions": ["fun_new"], "assume": ["fun_new"]}`:                 "only a dry run",
		`admin limit.delete {"id": "mail", "dry_run": "yes"}`:                                                "true or false",
		`admin limit.update {"id": "mail", "applied": {"project": "a", "file": "../a.py"}}`:                  "applied.file",
		`admin user.set_role {"id": "vic", "role": "none", "dry_run": true}`:                                 `no field "dry_run"`,
		`vic limit.delete {"id": "mail", "dry_run": true}`:                                                   "forbidden",
		`vic trigger.get {"id": "nightly"}`:                                                                  `"applied":{"project":"shop","file":"report.py"}`,
	} {
		words := strings.SplitN(request, " ", 3)
		entity, verb, _ := strings.Cut(words[1], ".")
		answer, err := r.p.Client(words[0]).Ask(t.Context(), entity, verb, jsontext.Value(words[2]))
		if err != nil {
			answer = []byte(api.AsError(err).Error())
		}
		if !strings.Contains(string(answer), want) {
			t.Errorf("%s: %s, want %s", request, answer, want)
		}
	}
	if r.all() != before {
		t.Error("records have changed")
	}
	r.run(1, "--user vic apply .", "the role editor")
}

func TestAChangeWithoutADryRunRefusesTheFieldOverNATSAndHTTP(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, "--no-exec")
	p.Start()
	overNATS := p.Client(api.Admin)
	overHTTP := newSchemaCaller(t, p)

	const body = `{"dry_run":true}`
	for _, op := range api.Operations() {
		if op.Has(api.TraitRead) || op.Has(api.TraitDryRun) {
			continue
		}

		_, err := overNATS.Ask(t.Context(), op.Entity(), op.Verb(), jsontext.Value(body))
		if !api.Is(err, api.Invalid) || api.FieldOf(err) != "dry_run" {
			t.Errorf("%s over NATS: %v", op.Name, err)
		}

		response, _ := overHTTP.try(api.Admin, op.Name, body)
		if !strings.Contains(response, `"field":"dry_run"`) {
			t.Errorf("%s over HTTP: %s", op.Name, response)
		}
	}
}
