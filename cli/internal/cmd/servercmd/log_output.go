package servercmd

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"log/slog"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/exec/sys/ansi"
	"github.com/belfryhq/belfry/exec/wire"
)

// outputLog copies the output and the errors of runs to a log. It leaves results out, since they may contain secrets.
type outputLog struct {
	log *slog.Logger
}

// Printed implements exec.Observer.
func (o outputLog) Printed(run *wire.RunSpec, line wire.LogLine) {
	o.about(run).Log(context.Background(), levelOf(line.Level), "a run printed",
		"stream", line.Stream, "text", ansi.Plain(line.Text), "extra", groupOf(line.ExtraJSON()))
}

// Ended implements exec.Observer.
func (o outputLog) Ended(run *wire.RunSpec, outcome wire.Outcome) {
	hasFailed := outcome.Kind == wire.Failed && (outcome.Snooze == "" || outcome.RetryByTask) || outcome.Kind == wire.TimedOut
	if failure := outcome.Error; hasFailed && failure != nil {
		o.about(run).Error("an attempt failed", "type", failure.Type, "error", failure.Message, "traceback", failure.Traceback)
	}
}

func (o outputLog) about(run *wire.RunSpec) *slog.Logger {
	return o.log.With("run", run.Run, "function", run.FunctionName, "attempt", run.Attempt-run.UnstartedClaims)
}

// levelOf converts a level of Python's logging.
func levelOf(python int) slog.Level {
	const info, warning, failure = 20, 30, 40
	switch {
	case python >= failure:
		return slog.LevelError
	case python >= warning:
		return slog.LevelWarn
	case python >= info, python == 0:
		return slog.LevelInfo
	}
	return slog.LevelDebug
}

// groupOf makes a group of extra fields, so that they cannot replace attributes such as run. slog omits an empty group.
func groupOf(extra jsontext.Value) slog.Value {
	var fields map[string]jsontext.Value
	_ = json.Unmarshal(extra, &fields) // a line without extra fields leaves fields empty

	var attrs []slog.Attr
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		attrs = append(attrs, slog.Any(name, jsonValue(fields[name])))
	}
	return slog.GroupValue(attrs...)
}

// jsonValue keeps its type in a JSON log. In a text log, a string loses its quotes.
type jsonValue jsontext.Value

// MarshalJSON implements json.Marshaler.
func (v jsonValue) MarshalJSON() ([]byte, error) { return v, nil }

// MarshalText implements encoding.TextMarshaler.
func (v jsonValue) MarshalText() ([]byte, error) {
	if jsontext.Value(v).Kind() == '"' {
		return jsontext.AppendUnquote(nil, v)
	}
	return v, nil
}
