package cmdkit

import (
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
)

// refuseEmptyFilters checks the flags of a command that changes many records. A request omits an empty filter, as from a
// variable that is not set, so only the command line can notice it. Every flag with a value counts, except for the options.
func refuseEmptyFilters(c *cli.Context) error {
	options := []string{"reason", "at", "by", "time-zone"}
	for _, flag := range c.Command.Flags {
		name := flag.Names()[0]
		if TakesValue(flag) && c.IsSet(name) && !slices.Contains(options, name) && strings.TrimSpace(c.String(name)) == "" {
			return emptyFlag(name)
		}
	}
	return nil
}

// refuseFlagsAsValues catches "--reason $UNSET --dry-run", where the shell leaves --dry-run as the reason.
func refuseFlagsAsValues(c *cli.Context) error {
	p := position{app: c.App, flags: c.Command.Flags}
	for _, flag := range slices.Concat(c.Command.Flags, c.App.Flags) {
		name := flag.Names()[0]
		value := c.String(name)
		if !isFlag(value) {
			continue
		}

		if _, _, err := p.flag(value); err == nil {
			swallowed, _, _ := strings.Cut(value, "=") // the rest may be a token
			return cmderr.Usagef("--%s needs a value, but got the flag %s: give one, and put variables in quotes", name, swallowed)
		}
	}
	return nil
}

func emptyFlag(name string) error {
	return cmderr.Usagef("--%s is empty: give one, or leave the flag out", name)
}
