package logging

import (
	"fmt"
	"io"
	"log/slog"
	"time"
)

// Formats returns the formats that New accepts.
func Formats() []string { return []string{"text", "json"} }

// New makes a Handler that writes lines of a level and above to w. The format is "text" (key=value) or
// "json" (one object for each line). Both write times in UTC with milliseconds, and durations as text
// such as "1.5s".
func New(w io.Writer, format string, level slog.Level) (*Handler, error) {
	options := &slog.HandlerOptions{Level: level, ReplaceAttr: plain}
	switch format {
	case "text":
		return Fold(slog.NewTextHandler(w, options)), nil
	case "json":
		return Fold(slog.NewJSONHandler(w, options)), nil
	}
	return nil, fmt.Errorf("there is no log format %q: use text or json", format)
}

// plain writes times and durations in the same way in all formats.
func plain(_ []string, a slog.Attr) slog.Attr {
	switch a.Value.Kind() {
	case slog.KindTime:
		a.Value = slog.StringValue(a.Value.Time().UTC().Format("2006-01-02T15:04:05.000Z"))
	case slog.KindDuration:
		a.Value = slog.StringValue(short(a.Value.Duration()).String())
	default:
	}
	return a
}

// short rounds a duration to what a reader needs.
func short(d time.Duration) time.Duration {
	if d.Abs() > time.Second {
		return d.Round(100 * time.Millisecond)
	}
	return d.Round(time.Millisecond / 10)
}
