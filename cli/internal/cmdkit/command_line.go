package cmdkit

import (
	"fmt"
	"strings"
	"time"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/textfile"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// CommandLine is what was typed. Its methods read flags as values.
type CommandLine struct {
	Flags *cli.Context
	Files textfile.Reader
	Now   func() time.Time
}

// Given returns the value of a flag, or nil if the flag is not set.
func Given[T any](l *CommandLine, name string, value func(string) T) *T {
	if !l.Flags.IsSet(name) {
		return nil
	}
	v := value(name)
	return &v
}

func (l *CommandLine) Number(name string) *int { return Given(l, name, l.Flags.Int) }

// Ref returns a reference to a record, by id or name.
func (l *CommandLine) Ref(name string) *api.RefInput {
	return Given(l, name, func(name string) api.RefInput { return api.RefInput{IDOrName: l.Flags.String(name)} })
}

// File reads the file that a flag names; "-" is standard input.
func (l *CommandLine) File(flag string) (*string, error) {
	if !l.Flags.IsSet(flag) {
		return nil, nil
	}
	b, err := l.readValue(flag, l.Flags.String(flag), api.CodeBytesMax)
	if err == nil {
		err = checkSize("--"+flag, len(b), api.CodeBytesMax)
	}
	if err != nil {
		return nil, err
	}
	text := string(b)
	return &text, nil
}

// Data returns the arguments of a run.
func (l *CommandLine) Data(flag string) (jsontext.Value, error) {
	return l.Value(flag, api.DataBytesMax, `{"to": "Ann", "days": 3}`)
}

// Value returns the JSON of a flag, or of the file in @FILE. Belfry takes limit bytes of it. Errors show the example.
func (l *CommandLine) Value(flag string, limit eventlog.Size, example string) (v jsontext.Value, err error) {
	if !l.Flags.IsSet(flag) {
		return nil, nil
	}
	text := l.Flags.String(flag)
	if path, isFile := strings.CutPrefix(text, "@"); isFile {
		b, err := l.readValue(flag, path, limit)
		if err != nil {
			return nil, err
		}
		v, err = textfile.ParseJSON("--"+flag+" "+path, b, "write it like "+example)
		if err != nil {
			return nil, err
		}
	} else if v, err = textfile.ParseJSON("--"+flag, []byte(text), "write it like '"+example+"', in single quotes"); err != nil {
		return nil, err
	}
	return v, checkSize("--"+flag, len(v), limit)
}

func (l *CommandLine) Duration(flag string) (time.Duration, error) {
	d, err := eventlog.ParseDuration(l.Flags.String(flag))
	if err != nil {
		return 0, cmderr.Usagef("--%s: %v", flag, err)
	}
	if d < 0 {
		return 0, cmderr.Usagef("--%s %v is negative: use a duration such as 90s, 1h30m or 3d", flag, d)
	}
	return time.Duration(d), nil
}

// Time returns the time of a flag: a time, an age such as 2h, or +2h for 2 hours from now.
func (l *CommandLine) Time(flag string) string {
	text := l.Flags.String(flag)
	d, err := eventlog.ParseDuration(strings.TrimPrefix(text, "-"))
	if err != nil {
		return text // Belfry checks it
	}
	if !strings.HasPrefix(text, "+") {
		d = -d
	}
	return eventlog.TimeOf(l.Now().Add(time.Duration(d))).String()
}

// Status reads --status in upper or lower case.
func (l *CommandLine) Status() api.Status {
	text := l.Flags.String("status")
	if text == "" {
		return ""
	}
	return api.Status(strings.ToUpper(text[:1]) + strings.ToLower(text[1:]))
}

func TextFlag(name, usage string) cli.Flag { return &cli.StringFlag{Name: name, Usage: usage} }

func IntFlag(name, usage, byDefault string) cli.Flag {
	return &cli.IntFlag{Name: name, Usage: usage, DefaultText: byDefault}
}

func BoolFlag(name, usage string, aliases ...string) cli.Flag {
	return &cli.BoolFlag{Name: name, Usage: usage, Aliases: aliases, DisableDefaultText: true}
}

func IfRevision() cli.Flag {
	return &cli.Uint64Flag{Name: "if-revision", Usage: "fail if the record has changed since revision `N`", DefaultText: "never"}
}

func (l *CommandLine) IfRevision() *uint64 { return Given(l, "if-revision", l.Flags.Uint64) }

// Words reads a flag that may be repeated, each time with commas or spaces between its words.
func (l *CommandLine) Words(flag string) []string {
	return textfile.Words(strings.Join(l.Flags.StringSlice(flag), ","))
}

func CallData() cli.Flag {
	return TextFlag("data", "its arguments, a `JSON` object; @FILE reads a file")
}

// readValue reads the file of a flag, which has the value of one field. Belfry takes limit bytes of it.
func (l *CommandLine) readValue(flag, path string, limit eventlog.Size) ([]byte, error) {
	b, err := l.Files.Read(path, textfile.ValueFileMax, fmt.Sprintf("Belfry takes at most %v", limit))
	if err != nil {
		return nil, cmderr.Usagef("--%s: %v", flag, err)
	}
	return b, nil
}

// checkSize refuses a value that no request has room for. Belfry checks the smaller ones.
func checkSize(what string, size int, limit eventlog.Size) error {
	if size < api.RequestBytesMax {
		return nil
	}
	return cmderr.Usagef("%s has %d KiB: Belfry takes at most %v", what, size>>10, limit)
}

// EnvNames returns the names that a flag means. A single empty name means none, so that an update can
// remove all.
func EnvNames(names []string) []string {
	if len(names) == 1 && names[0] == "" {
		return []string{}
	}
	return names
}

func (l *CommandLine) Key() string { return l.Flags.String("key") }

// RefuseEmpty refuses an empty --key and the like in a list or a create. Belfry would take the flag as absent.
func (l *CommandLine) RefuseEmpty() error {
	for _, flag := range []string{"key", "rule", "called-by", "approver"} {
		if l.Flags.IsSet(flag) && l.Flags.String(flag) == "" {
			return emptyFlag(flag)
		}
	}
	return nil
}

// Until reads the end of a pause. Other flags read 2h as two hours ago, so it asks for the sign.
func (l *CommandLine) Until() (string, error) {
	text := l.Flags.String("until")
	if _, err := eventlog.ParseDuration(text); err == nil && !strings.HasPrefix(text, "+") {
		return "", cmderr.Usagef("--until %s is in the past: write +%s for that long from now", text, strings.TrimPrefix(text, "-"))
	}
	if text == "" && l.Flags.IsSet("until") {
		return "", cmderr.Usagef("--until is empty: give a time, or leave it out for a pause without an end")
	}
	return l.Time("until"), nil
}

func LocalFlag() cli.Flag {
	return TextFlag("data", "data `DIR` of a node that runs on this machine: then you need no token")
}
