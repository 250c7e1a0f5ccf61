//go:build !windows

package cli

import (
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node"
)

func oidcFlags() []cli.Flag {
	return []cli.Flag{
		textFlag("oidc-issuer", "let people log in with OpenID Connect at this `URL`, such as https://accounts.google.com; needs --url"),
		textFlag("oidc-client", "the client `ID` under which the provider knows Belfry"),
		textFlag("oidc-secret-file", "`FILE` with the client's secret"),
		textFlag("oidc-role", "the `ROLE` of people at their first login: none, viewer, sender or editor (default: none)"),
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
			return nil, usagef("--oidc-secret-file %s holds no single line: put the client's secret into it, and nothing else", path)
		}
	}
	if cfg == (node.OIDCConfig{}) {
		return nil, nil
	}
	return &cfg, nil
}
