package login

import (
	"strings"
	"testing"
)

func TestWhoIsAllowed(t *testing.T) {
	verified := func(email string) profile { return profile{{"email": email, "email_verified": true}} }
	domain := OIDCConfig{Allowed: &OIDCAllowed{Domains: []string{"work.example"}}}
	google := OIDCConfig{Issuer: googleIssuer, Allowed: domain.Allowed}
	group := OIDCConfig{Allowed: &OIDCAllowed{Groups: []string{"ops"}}}

	for name, c := range map[string]struct {
		cfg       OIDCConfig
		described profile
		want      bool
	}{
		"an address in capitals":             {domain, verified("Ann@WORK.example"), true},
		"a domain that only ends alike":      {domain, verified("ann@network.example"), false},
		"a domain that only begins alike":    {domain, verified("ann@work.example.org"), false},
		"the domain before the last @":       {domain, verified(`"ann@work.example"@other.example`), false},
		"the Kelvin sign for a k":            {domain, verified("ann@wor\u212a.example"), false},
		"a domain without an address":        {domain, verified("work.example"), false},
		"verified as a string":               {domain, profile{{"email": "ann@work.example", "email_verified": "true"}}, true},
		"not verified as a string":           {domain, profile{{"email": "ann@work.example", "email_verified": "false"}}, false},
		"another address is verified":        {domain, append(profile{{"email": "ann@work.example"}}, verified("ann@home.example")...), false},
		"a private Google account":           {google, verified("ann@work.example"), false},
		"an account of Google Workspace":     {google, append(verified("ann@work.example"), claims{"hd": "work.example"}), true},
		"one group as a string":              {group, profile{{"groups": "ops"}}, true},
		"a group in the second source":       {group, profile{{"groups": []any{"dev"}}, {"groups": []any{7.0, "ops"}}}, true},
		"a group in capitals":                {group, profile{{"groups": []any{"OPS"}}}, false},
		"groups of a type that has no names": {group, profile{{"groups": map[string]any{"ops": true}}}, false},
	} {
		if err := c.cfg.admit(c.described.person(false), c.described); (err == nil) != c.want {
			t.Errorf("%s: got %v, want allowed to be %v", name, err, c.want)
		}
	}
}

func TestInvalidRestrictionsAreRefused(t *testing.T) {
	for want, cfg := range map[string]OIDCConfig{
		`--oidc-domain "@work.example"`:       {Allowed: &OIDCAllowed{Domains: []string{"@work.example"}}},
		`--oidc-domain "*.work.example"`:      {Allowed: &OIDCAllowed{Domains: []string{"*.work.example"}}},
		`--oidc-domain "a.example,b.example"`: {Allowed: &OIDCAllowed{Domains: []string{"a.example,b.example"}}},
		`--oidc-domain ""`:                    {Allowed: &OIDCAllowed{Domains: []string{""}}},
		"--oidc-group is empty":               {Allowed: &OIDCAllowed{Groups: []string{""}}},
		"add --oidc-group":                    {GroupsClaim: "roles"},
	} {
		cfg.Issuer = "https://login.example"
		cfg.Client = "belfry"

		if err := cfg.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %s", err, want)
		}
	}
}

func TestTheAdvisedRestrictionsAreAccepted(t *testing.T) {
	for hint, cfg := range map[string]OIDCConfig{
		"give the part after the @, and repeat the flag": {Allowed: &OIDCAllowed{Domains: []string{"work.example", "eu.work.example"}}},
		"leave the flag out":                             {},
		"add --oidc-group":                               {GroupsClaim: "roles", Allowed: &OIDCAllowed{Groups: []string{"Belfry users"}}},
	} {
		cfg.Issuer = "https://login.example"
		cfg.Client = "belfry"

		if err := cfg.Validate(); err != nil {
			t.Errorf("%s: %v", hint, err)
		}
	}
}
