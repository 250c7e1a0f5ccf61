package servercmd

import (
	"io"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/belfryhq/belfry/cli/internal/bind"
	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/exec/logging"
)

// logOptions describe the log of a server.
type logOptions struct {
	level  string
	format string
}

func (o *logOptions) flags() bind.Flags {
	return bind.Flags{
		bind.String(&o.level, "log-level", "`LEVEL` of what is logged to standard error: debug, info, warn or error").Default("info"),
		bind.String(&o.format, "log-format", "`FORMAT` of the log: text, or json with one object per line").Default(logging.Formats()[0]),
	}
}

// open logs to standard error until closeLog is called. The server continues when the reader of its output has ended.
func (o *logOptions) open(errs io.Writer) (_ *slog.Logger, closeLog func(), _ error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(o.level)); err != nil {
		return nil, nil, cmderr.Usagef("there is no log level %q: use --log-level debug, info, warn or error", o.level)
	}

	var log *slog.Logger
	queue := logging.NewQueue(errs, func(lines int) {
		log.Warn("log lines were lost: the reader of the log was too slow", "lines", lines)
	})
	handler, err := logging.New(queue, o.format, level)
	if err != nil {
		queue.Close()
		return nil, nil, cmderr.Usagef("there is no log format %q: use --log-format %s", o.format, strings.Join(logging.Formats(), " or "))
	}

	// From now on, a write to a closed pipe is an error. By default Go ends the process, which is
	// right for belfry item list | head.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)

	log = slog.New(handler)
	return log, func() {
		handler.Flush()
		queue.Close()
	}, nil
}
