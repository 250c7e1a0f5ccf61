package cmdkit

import (
	"cmp"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/kit/input"
)

// check refuses a wrong command line before any flag is read.
func (cmd Command) check(parsed *cli.Context) error {
	see := "see " + parsed.Command.HelpName + " --help"
	argument := strings.Trim(cmd.Argument, "[]")
	switch n := parsed.NArg(); {
	case cmd.SeveralArguments:
	case argument == "" && n > 0:
		return input.Usagef("%s takes no argument, but got %q: %s", cmd.Name, parsed.Args().First(), see)
	case strings.HasPrefix(cmd.Argument, "[") && n == 0:
	case argument != "" && n != 1:
		return input.Usagef("%s takes one argument, %s, but got %d: %s", cmd.Name, argument, n, see)
	case argument != "" && parsed.Args().First() == "":
		return input.Usagef("%s got an empty %s: %s", cmd.Name, argument, see)
	}

	if flag := cmd.Flags.Missing(parsed); flag != "" {
		return input.Usagef("%s needs --%s: %s", cmd.Name, flag, see)
	}
	if err := refuseFlagsOfParent(parsed); err != nil {
		return err
	}

	if cmd.ChangesMany {
		return cmp.Or(refuseFlagsAsValues(parsed), cmd.Flags.RefuseEmptyFilters(parsed))
	}
	return nil
}

// refuseFlagsOfParent catches "belfry exec --python P check", where the flag belongs to exec.
func refuseFlagsOfParent(parsed *cli.Context) error {
	parent := parsed.Lineage()[1]
	if parent.Command.Name == parsed.App.Name || parent.NumFlags() == 0 {
		return nil
	}

	flag := parent.LocalFlagNames()[0]
	return input.Usagef("--%s has no effect before %s: write %s --%[1]s", flag, parsed.Command.Name, parsed.Command.HelpName)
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
			return input.Usagef("--%s needs a value, but got the flag %s: give one, and put variables in quotes", name, swallowed)
		}
	}
	return nil
}
