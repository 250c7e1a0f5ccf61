package cmdkit

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
)

// Exit statuses.
const (
	ExitDone   = 0
	ExitFailed = 1 // the request was refused, or failed
	ExitUsage  = 2
)

// readHint is the advice of a node where to look, such as for a record that is not found. It names an operation of the API.
var readHint = regexp.MustCompile(`: see ([a-z]+)\.(list|get)\b`)

// tracedError has a traceback of Python at the end of its text.
type tracedError interface {
	error
	Traceback() string
}

// Report prints an error and returns the exit status.
func Report(t *terminal.Terminal, err error) int {
	if err == nil {
		return ExitDone
	}

	text := readHint.ReplaceAllString(err.Error(), ": see belfry $1 $2")
	if errors.Is(err, context.Canceled) {
		text = "interrupted: the request may have been carried out"
	}
	if traced, ok := errors.AsType[tracedError](err); ok && traced.Traceback() != "" {
		_, _ = fmt.Fprintln(t.Errs, traced.Traceback())
		text = strings.Replace(text, "\n"+traced.Traceback(), "", 1)
	}

	t.Note("%s", text)
	if noted, ok := errors.AsType[*input.NotedError](err); ok && noted.Note != "" {
		t.Note("%s", noted.Note)
	}

	if _, wrong := errors.AsType[*input.UsageError](err); wrong {
		return ExitUsage
	}
	return ExitFailed
}
