package cli

import (
	"context"
	"io"
	"time"

	"github.com/belfryhq/belfry/cli/internal/cmd/servercmd"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
)

// Main runs a command line and returns the exit status: 0 done, 1 refused or failed, 2
// wrong usage. args[0] is the program's name. An error is one line on errs, which a note may follow.
func Main(ctx context.Context, args []string, in io.Reader, out, errs io.Writer) int {
	t := &terminal.Terminal{In: in, Out: out, Errs: errs, Now: time.Now, IsTerminal: terminal.IsTerminal}
	return cmdkit.Report(t, execute(ctx, t, args))
}

func execute(ctx context.Context, t *terminal.Terminal, args []string) error {
	if len(args) == 2 && args[1] == servercmd.JudgeWord {
		return servercmd.ServeJudge(ctx, t.In, t.Out)
	}

	t.Guard()
	return cmdkit.Run(ctx, cmdkit.NewApp(t, version(), commands()), args)
}
