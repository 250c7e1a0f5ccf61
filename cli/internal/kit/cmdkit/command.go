package cmdkit

import (
	"context"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/client"
)

// Command describes a command. Its Flags are bound to the options that its Run reads.
type Command struct {
	Name        string
	Aliases     []string
	Usage       string
	Argument    string // its one argument, such as NAME_OR_ID; in brackets if it may be absent, "" for none
	Example     string
	Notes       string // further paragraphs of its help
	Category    string // its heading in belfry --help; "" for a subcommand
	Guide       string // the page or section of the manual that its help points to, such as "schedules.md"; "" for none
	Flags       bind.Flags
	Run         func(context.Context, *Session) error // nil if a subcommand must follow
	Subcommands []Command
	// SeveralArguments leaves it to Run to check them.
	SeveralArguments bool
	// ChangesMany says that its flags select what it changes: see bind.Flags.RefuseEmptyFilters.
	ChangesMany bool
	// AllProjects says that it must see all records, so it takes no project from the global flag or the environment.
	AllProjects bool
	// ProjectByFlag says that a project changes what it shows of the project's own records, so it ignores the environment.
	ProjectByFlag bool
	// Completions are what a shell offers for the first argument.
	Completions []string
}

// Group is a command that only has subcommands.
func Group(name, usage string, subcommands ...Command) Command {
	return Command{Name: name, Usage: usage, Example: subcommands[0].Example, Subcommands: subcommands}
}

// build returns the command for the parser.
func (cmd Command) build(p *program) *cli.Command {
	c := &cli.Command{
		Name:               cmd.Name,
		Aliases:            cmd.Aliases,
		Usage:              cmd.Usage,
		Category:           cmd.Category,
		ArgsUsage:          cmd.Argument,
		Description:        cmd.Example,
		UsageText:          cmd.Notes,
		Flags:              cmd.Flags.Declare(),
		HideHelpCommand:    true, // help may be the name of a function
		CustomHelpTemplate: cmd.helpTemplate(),
		OnUsageError:       wrongUsage,
	}
	p.completions[c] = cmd.Completions

	var names []string
	for _, sub := range cmd.Subcommands {
		c.Subcommands = append(c.Subcommands, sub.build(p))
		names = append(names, sub.Name)
	}

	if cmd.Run == nil {
		c.Action = func(*cli.Context) error {
			return input.Usagef("%s needs a command: add one of %s", cmd.Name, strings.Join(names, ", "))
		}
		return c
	}

	c.Action = func(parsed *cli.Context) error { return cmd.execute(p, parsed) }
	return c
}

func (cmd Command) helpTemplate() string {
	template := commandHelp
	if cmd.Run != nil && len(cmd.Subcommands) > 0 {
		template = strings.Replace(template, " COMMAND", " [COMMAND]", 1)
	}
	if cmd.Guide != "" {
		template += "\nManual: belfry docs " + cmd.Guide + "\n"
	}
	return template
}

func (cmd Command) execute(p *program, parsed *cli.Context) error {
	if err := cmd.check(parsed); err != nil {
		return err
	}

	s := p.newSession(parsed)
	defer s.Conn.Close()

	if err := cmd.chooseProject(s); err != nil {
		return err
	}
	if err := cmd.Flags.Read(parsed, s.Files, s.Term.Now); err != nil {
		return err
	}

	ctx := client.WithProgress(parsed.Context, func(message string) { s.Term.Note("%s", message) })
	return s.withSourceOfProject(cmd.Run(ctx, s))
}

// wrongUsage rewords an error of the flag package.
func wrongUsage(c *cli.Context, err error, _ bool) error {
	return input.Usagef("%s: see %s --help", strings.Replace(err.Error(), "for flag -", "for --", 1), c.Command.HelpName)
}
