package bind

import (
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/kit/input"
)

// Flags are the flags of a command, in the order of its help.
type Flags []Flag

// Declare returns the flags for the parser.
func (flags Flags) Declare() []cli.Flag {
	var declared []cli.Flag
	for _, f := range flags {
		declared = append(declared, f.declare())
	}
	return declared
}

// Only returns the flags with these names.
func (flags Flags) Only(names ...string) Flags {
	return slices.DeleteFunc(slices.Clone(flags), func(f Flag) bool { return !slices.Contains(names, f.name) })
}

// Missing returns the name of the first required flag that is absent, or "".
func (flags Flags) Missing(parsed *cli.Context) string {
	for _, f := range flags {
		if f.required && !parsed.IsSet(f.name) {
			return f.name
		}
	}
	return ""
}

// RefuseEmptyFilters checks the flags of a bulk change. A request omits an empty filter, as from a variable that is not
// set, so only the command line can notice it. Every flag counts as a filter unless it says NoFilter.
func (flags Flags) RefuseEmptyFilters(parsed *cli.Context) error {
	isBlank := func(text string) bool { return strings.TrimSpace(text) == "" }

	for _, f := range flags {
		if f.noFilter || !parsed.IsSet(f.name) {
			continue
		}

		v := f.value(parsed)
		if f.kind == kindString && isBlank(v.Text) || slices.ContainsFunc(v.Texts, isBlank) {
			return f.emptyError()
		}
	}
	return nil
}

// Read stores the value of each flag in its field.
func (flags Flags) Read(parsed *cli.Context, files input.Reader, now func() time.Time) error {
	for _, f := range flags {
		given := parsed.IsSet(f.name)
		if f.given != nil {
			*f.given = given
		}
		if !given && f.byDefault == "" {
			continue
		}

		v := f.value(parsed)
		v.files = files
		v.now = now
		if f.notEmpty && v.Text == "" {
			return f.emptyError()
		}

		if err := f.store(v); err != nil {
			return err
		}
	}
	return nil
}

func (f Flag) value(parsed *cli.Context) Value {
	v := Value{Name: f.name}
	switch f.kind {
	case kindString:
		v.Text = parsed.String(f.name)
	case kindStrings:
		v.Texts = parsed.StringSlice(f.name)
	case kindBool:
		v.Bool = parsed.Bool(f.name)
	case kindInt:
		v.Int = parsed.Int(f.name)
	case kindUint64:
		v.Uint64 = parsed.Uint64(f.name)
	}
	return v
}

func (f Flag) emptyError() error {
	if f.required {
		return input.Usagef("--%s is empty: give it a value", f.name)
	}
	return input.Usagef("--%s is empty: give one, or leave the flag out", f.name)
}
