package functioncmd

import (
	"context"
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmd/runcmd"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry function. rehearse comes from servercmd, since it runs Python.
func Command(rehearse cmdkit.Command) cmdkit.Command {
	n := crud.Of[api.Function](eventlog.EntityFunction, nil, crud.Flags{
		"code": {crud.TextField("file", "the `FILE` with the code; - for standard input").As("code").By(func(s *cmdkit.Session, flag string) (any, error) { return s.Line.File(flag) })},
		"lock": {crud.TextField("lock", "the `FILE` with the exact versions of its packages; '' for the newest ones (default: Belfry keeps or makes one)").By(func(s *cmdkit.Session, flag string) (any, error) {
			if s.Line.Flags.String(flag) == "" {
				return "", nil
			}
			return s.Line.File(flag)
		})},
		"env": {{
			Flag: &cli.StringSliceFlag{Name: "env", Usage: "`NAME` of a variable of the executor that the code gets; repeat it for more; '' for none"},
			Value: func(s *cmdkit.Session, flag string) (any, error) {
				return cmdkit.EnvNames(s.Line.Flags.StringSlice(flag)), nil
			},
		}},
	})
	n.InWords = filesInWords
	n.AfterChange = func(_ context.Context, s *cmdkit.Session, f api.Function) {
		cmdkit.NoteWarnings(s, f.Note)
		noteUnusedLocks(s)
		noteTemplate(s, f)
	}
	g := crud.Commands(n, functionVersions(n.Argument, n.Example("versions")), runFunction(n.Argument, n.Example("run")), rehearse, functionTemplates(n.Example("templates")),
		crud.PauseOrResume(n, "resume", "end the snooze of a function without a limit, so that its other runs start"))
	g.Subcommands[0] = createFunction(n)
	return g
}

func runFunction(takes, example string) cmdkit.Command {
	return runcmd.Now("function", takes, "run it now", example, append(runcmd.CallFlags(),
		cmdkit.BoolFlag("try", "it is only a try: its failure needs no attention"),
		cmdkit.BoolFlag("test", "send a test message with a function from a template, and wait for the end"),
	), runcmd.CallRequest)
}

// noteUnusedLocks names the lock files beside the code of function create or update, which read only --lock.
func noteUnusedLocks(s *cmdkit.Session) {
	file := s.Line.Flags.String("file")
	stem, isScript := strings.CutSuffix(file, ".py")
	if !isScript || s.Line.Flags.IsSet("lock") {
		return
	}

	if _, err := os.Stat(stem + ".lock"); err == nil {
		s.Term.Note("%[1]s.lock was not used: add --lock %[1]s.lock for its versions", stem)
	} else if _, err := os.Stat(file + ".lock"); err == nil {
		s.Term.Note("%[1]s.lock was not used: for its versions, use belfry lock and belfry apply, or give --lock the output of uv export --script %[1]s", file)
	}
}
