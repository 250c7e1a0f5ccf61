package cli

import (
	"cmp"
	"context"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/node/client"
)

// verb is a command. Others may follow it: those of an entity, or belfry exec check.
type verb struct {
	name     string
	aliases  []string
	usage    string
	argument string // its one argument, such as NAME_OR_ID; in brackets if it may be absent, "" for none
	example  string
	notes    string // further paragraphs of its help
	flags    []cli.Flag
	required []string                              // flags that must be given
	do       func(context.Context, *session) error // nil if one of the verbs must follow
	verbs    []verb
	// severalArguments leaves it to do to check them.
	severalArguments bool
	// changesMany says that its flags select what it changes: see refuseEmptyFilters.
	changesMany bool
}

// group is the command of an entity.
func group(name, usage string, verbs ...verb) verb {
	return verb{name: name, usage: usage, example: verbs[0].example, verbs: verbs}
}

// command makes the command that runs on a terminal.
func (v verb) command(t *terminal) *cli.Command {
	c := &cli.Command{
		Name:               v.name,
		Aliases:            v.aliases,
		Usage:              v.usage,
		ArgsUsage:          v.argument,
		Description:        v.example,
		UsageText:          v.notes,
		Flags:              v.flags,
		HideHelpCommand:    true, // help may be the name of a function
		CustomHelpTemplate: commandHelp,
		OnUsageError:       wrongUsage,
	}
	var names []string
	for _, sub := range v.verbs {
		c.Subcommands = append(c.Subcommands, sub.command(t))
		names = append(names, sub.name)
	}
	if v.do == nil {
		c.Action = func(*cli.Context) error {
			return usagef("%s needs a command: add one of %s", v.name, strings.Join(names, ", "))
		}
		return c
	}
	if len(v.verbs) > 0 {
		c.CustomHelpTemplate = strings.Replace(commandHelp, " COMMAND", " [COMMAND]", 1)
	}
	c.Action = func(flags *cli.Context) error {
		if err := v.check(flags); err != nil {
			return err
		}
		s := newSession(flags, t)
		defer s.conn.close()
		return v.do(client.WithProgress(flags.Context, func(message string) { t.note("%s", message) }), s)
	}
	return c
}

// check checks the number of arguments and the required flags.
func (v verb) check(c *cli.Context) error {
	see := "see " + c.Command.HelpName + " --help"
	switch n := c.NArg(); {
	case v.severalArguments:
	case v.argument == "" && n > 0:
		return usagef("%s takes no argument, but got %q: %s", v.name, c.Args().First(), see)
	case strings.HasPrefix(v.argument, "[") && n == 0:
	case v.argument != "" && n != 1:
		return usagef("%s takes one argument, %s, but got %d: %s", v.name, strings.Trim(v.argument, "[]"), n, see)
	case v.argument != "" && c.Args().First() == "":
		return usagef("%s got an empty %s: %s", v.name, strings.Trim(v.argument, "[]"), see)
	}
	for _, flag := range v.required {
		if !c.IsSet(flag) {
			return usagef("%s needs --%s: %s", v.name, flag, see)
		}
	}
	if v.changesMany {
		return cmp.Or(refuseFlagsAsValues(c), refuseEmptyFilters(c))
	}
	return nil
}

// wrongUsage rewords an error of the flag package.
func wrongUsage(c *cli.Context, err error, _ bool) error {
	return usagef("%s: see %s --help", strings.Replace(err.Error(), "for flag -", "for --", 1), c.Command.HelpName)
}
