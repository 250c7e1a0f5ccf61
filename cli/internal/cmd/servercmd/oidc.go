//go:build !windows

package servercmd

import (
	"github.com/belfryhq/belfry/cli/internal/bind"
	"github.com/belfryhq/belfry/node"
)

// oidcOptions describe the login with OpenID Connect.
type oidcOptions struct {
	provider   node.OIDCConfig // without the secret
	secretFile flagFile
}

func (o *oidcOptions) flags() bind.Flags {
	return bind.Flags{
		bind.String(&o.provider.Issuer, "oidc-issuer", "let people log in with OpenID Connect at this `URL`, such as https://accounts.google.com; needs --url"),
		bind.String(&o.provider.Client, "oidc-client", "the client `ID` under which the provider knows Belfry"),
		bindFile(&o.secretFile, "oidc-secret-file", "`FILE` with the client's secret"),
		bind.String(&o.provider.Role, "oidc-role", "the `ROLE` of people at their first login: none, viewer, sender or editor (default: none)"),
	}
}

// config reads the secret. It returns nil if all flags are absent.
func (o *oidcOptions) config() (*node.OIDCConfig, error) {
	secret, err := o.secretFile.readSecret("the client's secret")
	if err != nil {
		return nil, err
	}

	cfg := o.provider
	cfg.Secret = secret
	if cfg == (node.OIDCConfig{}) {
		return nil, nil
	}
	return &cfg, nil
}
