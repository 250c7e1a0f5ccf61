package servercmd

import (
	"io"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/exec/logging"
)

func logLevel() cli.Flag {
	return &cli.StringFlag{Name: "log-level", Usage: "`LEVEL` of what is logged to standard error: debug, info, warn or error", Value: "info"}
}

func logFormat() cli.Flag {
	return &cli.StringFlag{Name: "log-format", Usage: "`FORMAT` of the log: text, or json with one object a line", Value: logging.Formats()[0]}
}

// withLog calls run with the log that the flags describe.
func withLog(s *cmdkit.Session, run func(*slog.Logger) error) error {
	log, closeLog, err := openLog(s.Line.Flags, s.Term.Errs)
	if err != nil {
		return err
	}
	defer closeLog()
	return run(log)
}

// openLog logs to standard error until closeLog is called. The server goes on when nothing
// reads its output any more.
func openLog(flags *cli.Context, errs io.Writer) (_ *slog.Logger, closeLog func(), _ error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(flags.String("log-level"))); err != nil {
		return nil, nil, cmderr.Usagef("there is no log level %q: use --log-level debug, info, warn or error", flags.String("log-level"))
	}
	var log *slog.Logger
	queue := logging.NewQueue(errs, func(lines int) {
		log.Warn("log lines were lost: the reader of the log was too slow", "lines", lines)
	})
	handler, err := logging.New(queue, flags.String("log-format"), level)
	if err != nil {
		queue.Close()
		return nil, nil, cmderr.Usagef("there is no log format %q: use --log-format %s", flags.String("log-format"), strings.Join(logging.Formats(), " or "))
	}
	// From now on, a write to a closed pipe is an error. By default Go ends the process, which is
	// right for belfry item list | head.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	log = slog.New(handler)
	return log, func() { handler.Flush(); queue.Close() }, nil
}
