package protocol

import (
	"context"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// This file reads and writes the headers of https://www.w3.org/TR/trace-context/, for HTTP and NATS.

const (
	headerParent = "traceparent"
	headerState  = "tracestate"

	space     = " \t"
	hexDigits = "0123456789abcdef"
	keyFirst  = "0123456789abcdefghijklmnopqrstuvwxyz"
)

// The standard's limits of tracestate.
const (
	stateBytesMax  = 512
	entriesMax     = 32
	partBytesMax   = 256 // of a key, or of a value
	longEntryBytes = 128 // longer entries are dropped first
)

// ValidTrace returns what the standard lets a receiver keep: nil without a valid traceparent, and no invalid tracestate.
func ValidTrace(t eventlog.Trace) *eventlog.Trace {
	if t.Parent == "" {
		return nil
	}

	parent := validParent(t.Parent)
	if parent == "" {
		return nil
	}
	return &eventlog.Trace{Parent: parent, State: validState(t.State)}
}

// validParent returns a traceparent as version 00, or "". Later versions may append fields.
func validParent(text string) string {
	fields := strings.SplitN(strings.Trim(text, space), "-", 5)
	if len(fields) < 4 || fields[0] == "ff" || fields[0] == "00" && len(fields) > 4 {
		return ""
	}
	if !isHex(fields[0], 2) || !isID(fields[1], 32) || !isID(fields[2], 16) || !isHex(fields[3], 2) {
		return ""
	}
	return "00-" + strings.Join(fields[1:4], "-")
}

func isHex(text string, length int) bool { return len(text) == length && hasOnly(text, hexDigits) }

func isID(text string, length int) bool { return isHex(text, length) && !hasOnly(text, "0") }

func hasOnly(text, characters string) bool { return strings.Trim(text, characters) == "" }

func validState(text string) string {
	var keys, entries []string
	for entry := range strings.SplitSeq(text, ",") {
		entry = strings.Trim(entry, space)
		if entry == "" {
			continue
		}

		key, value, _ := strings.Cut(entry, "=")
		if !isKey(key) || !isValue(value) || slices.Contains(keys, key) || len(keys) == entriesMax {
			return ""
		}

		keys = append(keys, key)
		entries = append(entries, entry)
	}
	return strings.Clone(truncate(entries)) // a single entry would keep the whole header in memory
}

func isKey(key string) bool {
	return key != "" && len(key) <= partBytesMax && hasOnly(key[:1], keyFirst) && hasOnly(key, keyFirst+"_-*/@")
}

func isValue(value string) bool {
	isForbidden := func(c rune) bool { return c < ' ' || c > '~' || c == '=' }
	return value != "" && len(value) <= partBytesMax && !strings.ContainsFunc(value, isForbidden)
}

// truncate joins the entries that fit. It drops the long ones first, and then the last ones.
func truncate(entries []string) string {
	if len(strings.Join(entries, ",")) > stateBytesMax {
		entries = slices.DeleteFunc(entries, func(entry string) bool { return len(entry) > longEntryBytes })
	}
	for len(strings.Join(entries, ",")) > stateBytesMax {
		entries = entries[:len(entries)-1]
	}
	return strings.Join(entries, ",")
}

// ReadTrace returns the valid context in some headers, or nil. Their names may be in upper or lower case.
func ReadTrace(headers map[string][]string) *eventlog.Trace {
	var parents, states []string
	for name, values := range headers {
		switch {
		case strings.EqualFold(name, headerParent):
			parents = append(parents, values...)
		case strings.EqualFold(name, headerState):
			states = append(states, values...)
		}
	}

	if len(parents) != 1 {
		return nil
	}
	return ValidTrace(eventlog.Trace{Parent: parents[0], State: strings.Join(states, ",")})
}

// WriteTrace adds a valid context to some headers. It does nothing for nil.
func WriteTrace(headers map[string][]string, t *eventlog.Trace) {
	if t == nil {
		return
	}

	headers[headerParent] = []string{t.Parent}
	if t.State != "" {
		headers[headerState] = []string{t.State}
	}
}

type traceKey struct{}

// WithTrace returns a ctx whose requests have a valid trace context, or none for nil.
func WithTrace(ctx context.Context, t *eventlog.Trace) context.Context {
	return context.WithValue(ctx, traceKey{}, t)
}

// TraceFrom returns the trace context of WithTrace, or nil.
func TraceFrom(ctx context.Context) *eventlog.Trace {
	t, _ := ctx.Value(traceKey{}).(*eventlog.Trace)
	return t
}
