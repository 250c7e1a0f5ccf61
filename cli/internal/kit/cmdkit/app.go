package cmdkit

import (
	"context"
	"fmt"
	"runtime"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
)

// program is what all commands share.
type program struct {
	term    *terminal.Terminal
	version string
	globals globalOptions

	completions argumentCompletions
}

// NewApp returns the program with these commands. It can run once, since the commands keep their options.
func NewApp(t *terminal.Terminal, version string, commands []Command) *cli.App {
	p := &program{term: t, version: version, completions: argumentCompletions{}}
	app := &cli.App{
		Name:     "belfry",
		HelpName: "belfry",
		Usage:    "run Python functions at the time you say",
		Version:  fmt.Sprintf("%s (%s)", version, runtime.Version()),
		Description: `belfry up
belfry function create --name hello --file hello.py
belfry item create --name greet --in 10s --function hello --data '{"to": "Ann"}' --wait`,
		Flags:                     p.globals.flags().Declare(),
		Before:                    p.readGlobals,
		OnUsageError:              wrongUsage,
		ExitErrHandler:            func(*cli.Context, error) {}, // Main prints errors and returns the status
		HideHelpCommand:           true,                         // Arrange makes it the flag
		CustomAppHelpTemplate:     appHelp,
		DisableSliceFlagSeparator: true, // JSON holds commas
		Reader:                    t.In,
		Writer:                    t.Out,
		ErrWriter:                 t.Errs,
		Metadata:                  map[string]any{completionsKey: p.completions},
	}

	for _, cmd := range commands {
		app.Commands = append(app.Commands, cmd.build(p))
	}
	return app
}

func (p *program) readGlobals(parsed *cli.Context) error {
	if err := p.globals.flags().Read(parsed, p.files(parsed), p.term.Now); err != nil {
		return err
	}
	return p.globals.validate()
}

func (p *program) files(parsed *cli.Context) input.Reader {
	return input.Reader{Stdin: p.term.In, Interrupted: parsed.Done()}
}

// Run runs a command line, or completes it for a shell.
func Run(ctx context.Context, app *cli.App, args []string) error {
	if words, ok := completionWords(args); ok {
		for _, candidate := range complete(app, words) {
			if _, err := fmt.Fprintln(app.Writer, candidate); err != nil {
				return err
			}
		}
		return nil
	}

	arranged, err := Arrange(app, args)
	if err != nil {
		return err
	}
	return app.RunContext(ctx, arranged)
}

// The help of the program and of each command. Description holds the example.
// The parser's own template for categories is not used, since it sorts them by name.
const (
	appHelp = `{{.Name}} - {{.Usage}}

Usage:
   {{.Name}} [options] COMMAND [options]

Commands:{{$category := ""}}{{$column := offsetCommands .VisibleCommands 5}}
{{- range .VisibleCommands}}
{{- if ne .Category $category}}{{$category = .Category}}

 {{$category}}
{{- end}}{{$names := join .Names ", "}}
   {{$names}}{{indent (subtract $column (offset $names 3)) ""}}{{.Usage}}
{{- end}}

Kinds of code (to choose one, read belfry docs concepts.md#choose-a-kind-of-code):
   stored function    a script that Belfry keeps: belfry function create
   typed task         a function of your application with @valstorm.task: belfry dev --app MODULE
   Celery task        a task of your Celery application, unchanged: belfry dev --app MODULE
   Django task        a task of django.tasks: belfry dev --app MODULE
   automation         steps without Python: belfry automation create

Example:
   {{wrap .Description 3}}

Options (anywhere on the line):{{template "visibleFlagTemplate" .}}
`
	commandHelp = `{{.HelpName}} - {{.Usage}}

Usage:
   {{.HelpName}}{{if .VisibleCommands}} COMMAND{{end}}{{if .ArgsUsage}} {{.ArgsUsage}}{{end}} [options]{{if .VisibleCommands}}

Commands:{{template "visibleCommandTemplate" .}}{{end}}{{if .UsageText}}

   {{wrap .UsageText 3}}{{end}}

Example:
   {{wrap .Description 3}}

Options (besides those of belfry --help, such as -o json):{{template "visibleFlagTemplate" .}}
`
)
