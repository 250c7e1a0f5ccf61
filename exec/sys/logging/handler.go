package logging

import (
	"context"
	"log/slog"
)

// identifying says whether an attribute names a part of the system. Lines that differ in such an
// attribute are not repetitions of each other.
func identifying(key string) bool {
	switch key {
	case "node", "executor", "addr", "step", "verb", "function", "rule", "hook", "fingerprint",
		"printed", // by a background thread of a function
		"reload",  // its number: the log is the only answer to a SIGHUP
		"import",  // its number: the log is the only record of each release that an application has loaded
		"do":      // advice: an operator must not act on an outdated one
		return true
	}
	return false
}

// Handler folds repetitions of lines at Info and above, and passes all other lines on to another
// handler. Folded lines are passed on as Debug lines, so a log at level Debug has all of them.
type Handler struct {
	to       slog.Handler
	identity string // the identifying attributes that With added
	table    *table // shared with all handlers that With made
}

// Fold makes a Handler that passes its lines on to another one.
func Fold(to slog.Handler) *Handler {
	return &Handler{to: to, table: &table{series: map[string]*series{}, count: map[string]int{}}}
}

// Unfolded returns the handler to which h passes its lines.
func (h *Handler) Unfolded() slog.Handler { return h.to }

// Enabled implements slog.Handler. It is true for all lines from Info on, because even a line that is
// not written can end an alarm.
func (h *Handler) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelInfo || h.to.Enabled(ctx, level)
}

// WithAttrs implements slog.Handler.
func (h *Handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	identity := h.identity
	for _, a := range attrs {
		identity += identityOf(a)
	}
	return &Handler{to: h.to.WithAttrs(attrs), identity: identity, table: h.table}
}

// WithGroup implements slog.Handler.
func (h *Handler) WithGroup(name string) slog.Handler {
	return &Handler{to: h.to.WithGroup(name), identity: h.identity, table: h.table}
}

// Handle implements slog.Handler.
func (h *Handler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level < slog.LevelInfo {
		return h.to.Handle(ctx, r)
	}
	about, _ := ctx.Value(topicKey{}).(topic)
	meaning := r.Message + h.identity
	r.Attrs(func(a slog.Attr) bool {
		meaning += identityOf(a)
		return true
	})
	key := meaning
	if about.name != "" {
		key = "topic " + about.name
	}
	return h.table.log(key, line{h.to, r.Clone(), meaning}, about.alarm)
}

func identityOf(a slog.Attr) string {
	if !identifying(a.Key) {
		return ""
	}
	return "\x00" + a.Key + "=" + a.Value.String()
}

// Flush writes a last line for each series with folded lines, and forgets all series. Call it when the
// process ends.
func (h *Handler) Flush() { h.table.flush() }
