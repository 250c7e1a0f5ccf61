//go:build !windows

package servercmd

import (
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node"
)

func oidcFlags() []cli.Flag {
	return []cli.Flag{
		cmdkit.TextFlag("oidc-issuer", "let people log in with OpenID Connect at this `URL`, such as https://accounts.google.com; needs --url"),
		cmdkit.TextFlag("oidc-client", "the client `ID` under which the provider knows Belfry"),
		cmdkit.TextFlag("oidc-secret-file", "`FILE` with the client's secret"),
		cmdkit.TextFlag("oidc-role", "the `ROLE` of people at their first login: none, viewer, sender or editor (default: none)"),
	}
}

// oidcConfig reads the flags of OpenID Connect. It returns nil without any.
func oidcConfig(flags *cli.Context) (*node.OIDCConfig, error) {
	cfg := node.OIDCConfig{Issuer: flags.String("oidc-issuer"), Client: flags.String("oidc-client"), Role: eventlog.Role(flags.String("oidc-role"))}
	if path := flags.String("oidc-secret-file"); path != "" {
		text, _, err := readEnvFile("oidc-secret-file", path)
		if err != nil {
			return nil, err
		}
		if cfg.Secret = strings.TrimSpace(text); cfg.Secret == "" || strings.ContainsAny(cfg.Secret, "\r\n") {
			return nil, cmderr.Usagef("--oidc-secret-file %s holds no single line: put the client's secret into it, and nothing else", path)
		}
	}
	if cfg == (node.OIDCConfig{}) {
		return nil, nil
	}
	return &cfg, nil
}
