package cli

import (
	"io"
	"strings"
	"time"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// commandLine is what was typed. Its methods read flags as values.
type commandLine struct {
	flags *cli.Context
	in    io.Reader // the file "-"
	now   func() time.Time
}

// json reports whether the output is JSON.
func (l *commandLine) json() bool { return l.flags.String("output") == outputJSON }

// arg returns the argument of the command.
func (l *commandLine) arg() string { return l.flags.Args().First() }

// given returns the value of a flag, or nil if the flag is not set.
func given[T any](l *commandLine, name string, value func(string) T) *T {
	if !l.flags.IsSet(name) {
		return nil
	}
	v := value(name)
	return &v
}

func (l *commandLine) number(name string) *int { return given(l, name, l.flags.Int) }

// ref returns a reference to a record, by id or name.
func (l *commandLine) ref(name string) *api.RefInput {
	return given(l, name, func(name string) api.RefInput { return api.RefInput{IDOrName: l.flags.String(name)} })
}

// file reads the file that a flag names; "-" is standard input.
func (l *commandLine) file(flag string) (*string, error) {
	if !l.flags.IsSet(flag) {
		return nil, nil
	}
	b, err := l.readValue(flag, l.flags.String(flag), api.CodeBytesMax)
	if err == nil {
		err = checkSize("--"+flag, len(b), api.CodeBytesMax)
	}
	if err != nil {
		return nil, err
	}
	text := string(b)
	return &text, nil
}

// data returns the arguments of a run.
func (l *commandLine) data(flag string) (jsontext.Value, error) {
	return l.value(flag, api.DataBytesMax, `{"to": "Ann", "days": 3}`)
}

// value returns the JSON of a flag, or of the file in @FILE. Belfry takes limit bytes of it. Errors show the example.
func (l *commandLine) value(flag string, limit eventlog.Size, example string) (v jsontext.Value, err error) {
	if !l.flags.IsSet(flag) {
		return nil, nil
	}
	text := l.flags.String(flag)
	if path, isFile := strings.CutPrefix(text, "@"); isFile {
		b, err := l.readValue(flag, path, limit)
		if err != nil {
			return nil, err
		}
		v, err = parseJSON("--"+flag+" "+path, b, "write it like "+example)
		if err != nil {
			return nil, err
		}
	} else if v, err = parseJSON("--"+flag, []byte(text), "write it like '"+example+"', in single quotes"); err != nil {
		return nil, err
	}
	return v, checkSize("--"+flag, len(v), limit)
}

func (l *commandLine) duration(flag string) (time.Duration, error) {
	d, err := eventlog.ParseDuration(l.flags.String(flag))
	if err != nil {
		return 0, usagef("--%s: %v", flag, err)
	}
	if d < 0 {
		return 0, usagef("--%s %v is negative: use a duration such as 90s, 1h30m or 3d", flag, d)
	}
	return time.Duration(d), nil
}

// time returns the time of a flag: a time, an age such as 2h, or +2h for 2 hours from now.
func (l *commandLine) time(flag string) string {
	text := l.flags.String(flag)
	d, err := eventlog.ParseDuration(strings.TrimPrefix(text, "-"))
	if err != nil {
		return text // Belfry checks it
	}
	if !strings.HasPrefix(text, "+") {
		d = -d
	}
	return eventlog.TimeOf(l.now().Add(time.Duration(d))).String()
}

// status reads --status in upper or lower case.
func (l *commandLine) status() api.Status {
	text := l.flags.String("status")
	if text == "" {
		return ""
	}
	return api.Status(strings.ToUpper(text[:1]) + strings.ToLower(text[1:]))
}

func textFlag(name, usage string) cli.Flag { return &cli.StringFlag{Name: name, Usage: usage} }

func intFlag(name, usage, byDefault string) cli.Flag {
	return &cli.IntFlag{Name: name, Usage: usage, DefaultText: byDefault}
}

func boolFlag(name, usage string, aliases ...string) cli.Flag {
	return &cli.BoolFlag{Name: name, Usage: usage, Aliases: aliases, DisableDefaultText: true}
}

func ifRevision() cli.Flag {
	return &cli.Uint64Flag{Name: "if-revision", Usage: "fail if the record has changed since revision `N`", DefaultText: "never"}
}

func (l *commandLine) ifRevision() *uint64 { return given(l, "if-revision", l.flags.Uint64) }
