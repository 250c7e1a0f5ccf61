package servercmd

import (
	"io"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/sys/logging"
)

// logOptions describe the log of a server.
type logOptions struct {
	level  string
	format string
	output bool

	observer exec.Observer // open sets it, with output
}

func (o *logOptions) flags() bind.Flags {
	return bind.Flags{
		o.levelFlag().Default("info"),
		bind.String(&o.format, "log-format", "`FORMAT` of the log: text, or json with one object per line").Default(logging.Formats()[0]),
	}
}

func (o *logOptions) levelFlag() bind.Flag {
	return bind.String(&o.level, "log-level", "`LEVEL` of what is logged to standard error: debug, info, warn or error")
}

// outputFlag is for the commands that have an executor.
func (o *logOptions) outputFlag() bind.Flag {
	return bind.Bool(&o.output, "log-output", "also copy the output and the errors of runs to the log, with the extra fields of Python's logging")
}

// open logs to standard error until closeLog is called. The server continues when the reader of its output has ended.
func (o *logOptions) open(errs io.Writer) (_ *slog.Logger, closeLog func(), _ error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(o.level)); err != nil {
		return nil, nil, input.Usagef("there is no log level %q: use --log-level debug, info, warn or error", o.level)
	}

	var log *slog.Logger
	queue := logging.NewQueue(errs, func(lines int) {
		log.Warn("log lines were lost: the reader of the log was too slow", "lines", lines)
	})
	handler, err := logging.New(queue, o.format, level)
	if err != nil {
		queue.Close()
		return nil, nil, input.Usagef("there is no log format %q: use --log-format %s", o.format, strings.Join(logging.Formats(), " or "))
	}

	// From now on, a write to a closed pipe is an error. By default Go ends the process, which is
	// right for belfry item list | head.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)

	log = slog.New(handler)
	closeOutput := o.openOutput(errs, level, log)
	return log, func() {
		closeOutput()
		handler.Flush()
		queue.Close()
	}, nil
}

// openOutput gives the output of runs a queue of its own, so that a flood of it displaces no other line.
func (o *logOptions) openOutput(errs io.Writer, level slog.Level, log *slog.Logger) (closeOutput func()) {
	if !o.output {
		return func() {}
	}

	queue := logging.NewQueue(errs, func(lines int) {
		log.Warn("output of runs is missing from the log: the reader of the log was too slow", "lines", lines)
	})
	handler, _ := logging.New(queue, o.format, level) // open has checked the format
	o.observer = outputLog{log: slog.New(handler.Unfolded())}
	return queue.Close
}
