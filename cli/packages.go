//go:build !windows

package cli

import (
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/exec/packages"
)

const packagePasswordFlag = "package-password-file"

// packageFlags say where an executor gets the packages of functions.
func packageFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "package-index", Usage: "where the packages of functions come from: the `URL` of an index, or a directory with wheels", DefaultText: "PyPI"},
		textFlag(packagePasswordFlag, "`FILE` with the password of the user in --package-index"),
		&cli.StringFlag{Name: "package-cache", Usage: "`DIR` for the installed packages of functions", DefaultText: "~/.cache/belfry; for root /var/cache/belfry"},
	}
}

// packageConfig reads the packageFlags.
func packageConfig(flags *cli.Context) (cfg packages.Config, _ error) {
	cfg.Index, cfg.Cache = flags.String("package-index"), flags.String("package-cache")
	if path := flags.String(packagePasswordFlag); path != "" {
		text, _, err := readEnvFile(packagePasswordFlag, path)
		if err != nil {
			return cfg, err
		}
		if cfg.Password = strings.TrimSpace(text); cfg.Password == "" || strings.ContainsAny(cfg.Password, "\r\n\x00") {
			return cfg, usagef("--%s %s holds no single line: put the password into it, and nothing else", packagePasswordFlag, path)
		}
	}
	if err := cfg.Validate(); err != nil {
		return cfg, usagef("%v", err)
	}
	return cfg, nil
}
