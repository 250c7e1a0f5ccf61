package cli

import (
	"slices"
	"strings"

	"github.com/urfave/cli/v2"
)

// refuseEmptyFilters checks the flags of a command that changes many records. A request omits an empty filter, as from a
// variable that is not set, so only the command line can notice it. Every flag with a value counts, except for the options.
func refuseEmptyFilters(c *cli.Context) error {
	options := []string{"reason", "at", "by", "time-zone"}
	for _, flag := range c.Command.Flags {
		name := flag.Names()[0]
		if takesValue(flag) && c.IsSet(name) && !slices.Contains(options, name) && strings.TrimSpace(c.String(name)) == "" {
			return emptyFlag(name)
		}
	}
	return nil
}

func emptyFlag(name string) error {
	return usagef("--%s is empty: give one, or leave the flag out", name)
}
