package crud

import (
	"context"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// PauseOrResume is the command that pauses, or resumes, one record. The caller may bind more flags to the request.
func (n Entity[R]) PauseOrResume(name, usage string, in *api.Pause) cmdkit.Command {
	cmd := n.Command(name, usage, bind.Reason(&in.Reason), bind.IfRevision(&in.IfRevision))
	return n.Change(cmd, func(ctx context.Context, s *cmdkit.Session) (_ any, err error) {
		in.ID, err = s.Conn.Target(ctx, n.Name, s.Arg())
		return in, err
	})
}

// UntilFlag binds the end of a pause. zone says how Belfry reads a local time.
func UntilFlag(until *string, zone string) bind.Flag {
	return bind.Parsed(until, "until", "resume at `TIME`, "+zone+", or after a duration such as +2h", parseUntil)
}

// parseUntil asks for the sign of a duration, since other flags read 2h as two hours ago.
func parseUntil(v bind.Value) (string, error) {
	if _, err := eventlog.ParseDuration(v.Text); err == nil && !strings.HasPrefix(v.Text, "+") {
		return "", input.Usagef("--%s %s is in the past: write +%s for that long from now", v.Name, v.Text, strings.TrimPrefix(v.Text, "-"))
	}
	if v.Text == "" {
		return "", input.Usagef("--%s is empty: give a time, or leave it out for a pause without an end", v.Name)
	}
	return v.Time(), nil
}
