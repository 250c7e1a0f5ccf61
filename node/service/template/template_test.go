package template_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/service/template"
)

func TestAReadyFunctionNamesItsTextAsAParameter(t *testing.T) {
	for _, f := range template.All("") {
		if f.Test != nil && !slices.ContainsFunc(record.Parameters(f.Code), func(p api.Parameter) bool { return p.Name == "text" }) {
			t.Errorf("%s has no parameter text, so the form of a step offers no field for it", f.Name)
		}
	}
}

func TestTheSecretsOfAServiceAreNamedAfterItsFunction(t *testing.T) {
	for function, prefix := range map[string]string{
		"": "HTTP", "invoice": "INVOICE", " shop.send-invoice (v2)": "SHOP_SEND_INVOICE_V2", "ldap": "LDAP",
		// Secrets cannot have these names.
		"2fa": "SERVICE_", "发票": "SERVICE_", "größe": "SERVICE_", "belfry": "SERVICE_", "python job": "SERVICE_", strings.Repeat("x", 200): "SERVICE_",
	} {
		f := named("http", function)
		if prefix == "SERVICE_" {
			prefix = strings.TrimSuffix(f.Env[0], "_URL")
			if !strings.HasPrefix(prefix, "SERVICE_") || slices.Equal(f.Env, named("http", function+"票").Env) {
				t.Errorf("%q reads %q, which must be valid and its own", function, f.Env)
			}
		}

		want := []string{prefix + "_URL", prefix + "_SECRET"}
		if !slices.Equal(f.Env, want) || !strings.Contains(f.Code, `URL = "`+want[0]+`"`) || !strings.Contains(f.Code, `SECRET = "`+want[1]+`"`) {
			t.Errorf("%q reads %q, want %q in its env and its code", function, f.Env, want)
		}
	}
}
