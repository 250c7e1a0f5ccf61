package cmdkit

import (
	"cmp"
	"context"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/terminal"
	"github.com/belfryhq/belfry/node/client"
)

// Command is a command. Others may follow it: those of an entity, or belfry exec check.
type Command struct {
	Name        string
	Aliases     []string
	Usage       string
	Argument    string // its one argument, such as NAME_OR_ID; in brackets if it may be absent, "" for none
	Example     string
	Notes       string // further paragraphs of its help
	Unbound     []cli.Flag
	Required    []string                              // flags that must be given
	Run         func(context.Context, *Session) error // nil if one of the verbs must follow
	Subcommands []Command
	// SeveralArguments leaves it to do to check them.
	SeveralArguments bool
	// ChangesMany says that its flags select what it changes: see refuseEmptyFilters.
	ChangesMany bool
}

// Group is the command of an entity.
func Group(name, usage string, verbs ...Command) Command {
	return Command{Name: name, Usage: usage, Example: verbs[0].Example, Subcommands: verbs}
}

// build makes the command that runs on a terminal.
func (v Command) build(t *terminal.Terminal, version string) *cli.Command {
	c := &cli.Command{
		Name:               v.Name,
		Aliases:            v.Aliases,
		Usage:              v.Usage,
		ArgsUsage:          v.Argument,
		Description:        v.Example,
		UsageText:          v.Notes,
		Flags:              v.Unbound,
		HideHelpCommand:    true, // help may be the name of a function
		CustomHelpTemplate: commandHelp,
		OnUsageError:       wrongUsage,
	}
	var names []string
	for _, sub := range v.Subcommands {
		c.Subcommands = append(c.Subcommands, sub.build(t, version))
		names = append(names, sub.Name)
	}
	if v.Run == nil {
		c.Action = func(*cli.Context) error {
			return cmderr.Usagef("%s needs a command: add one of %s", v.Name, strings.Join(names, ", "))
		}
		return c
	}
	if len(v.Subcommands) > 0 {
		c.CustomHelpTemplate = strings.Replace(commandHelp, " COMMAND", " [COMMAND]", 1)
	}
	c.Action = func(flags *cli.Context) error {
		if err := v.check(flags); err != nil {
			return err
		}
		s := newSession(flags, t, version)
		defer s.Conn.Close()
		return v.Run(client.WithProgress(flags.Context, func(message string) { t.Note("%s", message) }), s)
	}
	return c
}

// check checks the number of arguments and the required flags.
func (v Command) check(c *cli.Context) error {
	see := "see " + c.Command.HelpName + " --help"
	switch n := c.NArg(); {
	case v.SeveralArguments:
	case v.Argument == "" && n > 0:
		return cmderr.Usagef("%s takes no argument, but got %q: %s", v.Name, c.Args().First(), see)
	case strings.HasPrefix(v.Argument, "[") && n == 0:
	case v.Argument != "" && n != 1:
		return cmderr.Usagef("%s takes one argument, %s, but got %d: %s", v.Name, strings.Trim(v.Argument, "[]"), n, see)
	case v.Argument != "" && c.Args().First() == "":
		return cmderr.Usagef("%s got an empty %s: %s", v.Name, strings.Trim(v.Argument, "[]"), see)
	}
	for _, flag := range v.Required {
		if !c.IsSet(flag) {
			return cmderr.Usagef("%s needs --%s: %s", v.Name, flag, see)
		}
	}
	if v.ChangesMany {
		return cmp.Or(refuseFlagsAsValues(c), refuseEmptyFilters(c))
	}
	return nil
}

// wrongUsage rewords an error of the flag package.
func wrongUsage(c *cli.Context, err error, _ bool) error {
	return cmderr.Usagef("%s: see %s --help", strings.Replace(err.Error(), "for flag -", "for --", 1), c.Command.HelpName)
}
