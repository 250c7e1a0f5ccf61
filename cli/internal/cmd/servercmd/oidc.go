//go:build !windows

package servercmd

import (
	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/envfile"
	"github.com/belfryhq/belfry/node/server"
)

// oidcOptions describe the login with OpenID Connect.
type oidcOptions struct {
	provider   server.OIDCConfig // without Secret and Allowed
	allowed    server.OIDCAllowed
	secretFile envfile.File
}

func (o *oidcOptions) flags() bind.Flags {
	return bind.Flags{
		bind.String(&o.provider.Issuer, "oidc-issuer", "enable SSO with the OpenID Connect provider at this `URL`, such as https://accounts.google.com; needs --url"),
		bind.String(&o.provider.Client, "oidc-client", "the client `ID` under which the provider knows Belfry"),
		envfile.Bind(&o.secretFile, "oidc-secret-file", "`FILE` with the client's secret"),
		bind.String(&o.provider.Role, "oidc-role", "the `ROLE` of people at their first login: none, viewer, sender, auditor, operator, editor or maintainer (default: none)"),
		bind.Bool(&o.provider.TrustEmail, "oidc-trust-email", "accept e-mail addresses that the provider does not mark as verified; only if people cannot choose their own"),
		bind.Strings(&o.allowed.Domains, "oidc-domain", "let only people log in whose verified e-mail address is at this `DOMAIN`; repeat it for more"),
		bind.Strings(&o.allowed.Groups, "oidc-group", "let only members of this `GROUP` log in; repeat it for more"),
		bind.String(&o.provider.GroupsClaim, "oidc-groups-claim", "the `CLAIM` in which --oidc-group looks, such as roles (default: groups)"),
	}
}

// config reads the secret. It returns nil if all flags are absent.
func (o *oidcOptions) config() (*server.OIDCConfig, error) {
	secret, err := o.secretFile.ReadSecret("the client's secret")
	if err != nil {
		return nil, err
	}

	cfg := o.provider
	cfg.Secret = secret
	if len(o.allowed.Domains)+len(o.allowed.Groups) > 0 {
		cfg.Allowed = &o.allowed
	}

	if cfg == (server.OIDCConfig{}) {
		return nil, nil
	}
	return &cfg, nil
}
