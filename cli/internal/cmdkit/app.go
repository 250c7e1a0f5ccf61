package cmdkit

import (
	"context"
	"fmt"
	"runtime"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/terminal"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// NewApp returns the program with these commands.
func NewApp(t *terminal.Terminal, version string, commands []Command) *cli.App {
	app := &cli.App{
		Name:     "belfry",
		HelpName: "belfry",
		Usage:    "run Python functions at the time you say",
		Version:  fmt.Sprintf("%s (%s)", version, runtime.Version()),
		Description: `belfry up
belfry function create --name hello --file hello.py
belfry item create --name greet --in 10s --function hello --data '{"to": "Ann"}' --wait`,
		Flags:                     globalFlags(),
		Before:                    checkGlobals,
		OnUsageError:              wrongUsage,
		ExitErrHandler:            func(*cli.Context, error) {}, // Main prints errors and returns the status
		HideHelpCommand:           true,                         // arrange makes it the flag
		CustomAppHelpTemplate:     appHelp,
		DisableSliceFlagSeparator: true, // JSON holds commas
		Reader:                    t.In,
		Writer:                    t.Out,
		ErrWriter:                 t.Errs,
	}
	for _, v := range commands {
		app.Commands = append(app.Commands, v.build(t, version))
	}
	return app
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

// globalFlags may stand anywhere on a command line: arrange moves them.
func globalFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "nats", Usage: "where to ask: the `URL` of Belfry's NATS", Value: client.DefaultURL, DefaultText: "that of belfry login, else " + client.DefaultURL, EnvVars: []string{"BELFRY_NATS"}},
		&cli.StringFlag{Name: "nats-creds", Usage: "`FILE` with credentials, if that NATS needs them", EnvVars: []string{"BELFRY_NATS_CREDS"}},
		&cli.StringFlag{Name: "prefix", Usage: "first word of all subjects: the `NAME` of one Belfry, if several share a NATS", Value: string(api.DefaultPrefix), EnvVars: []string{"BELFRY_PREFIX"}},
		&cli.StringFlag{Name: "user", Usage: "who asks: the `ID` of a user", Value: api.Admin, DefaultText: "the user of the token, else admin", EnvVars: []string{"BELFRY_USER"}},
		&cli.StringFlag{Name: "fingerprint", Usage: "accept only Belfry's own certificate with this `FINGERPRINT`", EnvVars: []string{"BELFRY_FINGERPRINT"}},
		&cli.BoolFlag{Name: "allow-unencrypted", Usage: "send the token of belfry login or BELFRY_TOKEN to another machine without TLS", DisableDefaultText: true, EnvVars: []string{"BELFRY_ALLOW_UNENCRYPTED"}},
		&cli.StringFlag{Name: "output", Aliases: []string{"o"}, Usage: "`FORMAT` of answers: table, or json for programs", Value: outputTable},
		&cli.StringFlag{Name: "request-id", Usage: "`ID` of a change: if you repeat it with this id within ten minutes, it is done only once"},
	}
}

// PrefixFlag returns what a command needs for a prefix, with a space before it.
func PrefixFlag(prefix string) string {
	if prefix == string(api.DefaultPrefix) {
		return ""
	}
	return " --prefix " + prefix
}

// Formats of answers.
const (
	outputTable = "table"
	outputJSON  = "json"
)

func checkGlobals(c *cli.Context) error {
	if o := c.String("output"); !slices.Contains([]string{outputTable, outputJSON}, o) {
		return cmderr.Usagef("there is no format %q: use -o table or -o json", o)
	}
	if user := c.String("user"); !api.ValidUserID(user) {
		return cmderr.Usagef("%q is not a user id: correct --user or BELFRY_USER", user)
	}
	if prefix := c.String("prefix"); prefix == "" || !api.SubjectPrefix(prefix).Valid() {
		return cmderr.Usagef("--prefix %q cannot be used: give 1 to 32 of a-z, 0-9 and -, beginning with a letter or digit", prefix)
	}
	if n := len(c.String("request-id")); n > api.RequestIDLengthMax {
		return cmderr.Usagef("--request-id has %d characters: use at most %d", n, api.RequestIDLengthMax)
	}
	return nil
}

// The help of the program and of each command. Description holds the example.
const (
	appHelp = `{{.Name}} - {{.Usage}}

Usage:
   {{.Name}} [options] COMMAND [options]

Commands:{{template "visibleCommandTemplate" .}}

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
