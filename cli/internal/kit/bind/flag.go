package bind

import "github.com/urfave/cli/v2"

type kind int

const (
	kindString kind = iota
	kindStrings
	kindBool
	kindInt
	kindUint64
)

// Flag is a flag and the place of its value. Its methods return a changed copy.
type Flag struct {
	kind        kind
	name        string
	usage       string
	aliases     []string
	variables   []string
	byDefault   string
	defaultText string
	keepSpace   bool

	required bool
	notEmpty bool
	noFilter bool

	given *bool
	store func(Value) error
}

// StringFlag declares a flag with a text. Like the other declarations, it needs Into or OnValue.
func StringFlag(name, usage string) Flag { return Flag{kind: kindString, name: name, usage: usage} }

// StringsFlag declares a flag that may be repeated.
func StringsFlag(name, usage string) Flag { return Flag{kind: kindStrings, name: name, usage: usage} }

// BoolFlag declares a flag without a value.
func BoolFlag(name, usage string) Flag { return Flag{kind: kindBool, name: name, usage: usage} }

// IntFlag declares a flag with a whole number.
func IntFlag(name, usage string) Flag { return Flag{kind: kindInt, name: name, usage: usage} }

// OnValue sets the function that stores the value. It is called if the flag is given or has a Default.
func (f Flag) OnValue(store func(Value) error) Flag {
	f.store = store
	return f
}

// Given also stores whether the flag, or its environment variable, is given.
func (f Flag) Given(field *bool) Flag {
	f.given = field
	return f
}

// Default sets the text of an absent flag. Only a flag with a text can have one.
func (f Flag) Default(text string) Flag {
	f.byDefault = text
	return f
}

// DefaultText sets what the help shows as the default.
func (f Flag) DefaultText(text string) Flag {
	f.defaultText = text
	return f
}

// Alias sets further names.
func (f Flag) Alias(names ...string) Flag {
	f.aliases = names
	return f
}

// Env sets the environment variables that stand in for the flag.
func (f Flag) Env(variables ...string) Flag {
	f.variables = variables
	return f
}

// KeepSpace keeps the spaces around the texts of a repeated flag.
func (f Flag) KeepSpace() Flag {
	f.keepSpace = true
	return f
}

// Required refuses a command line without the flag.
func (f Flag) Required() Flag {
	f.required = true
	return f
}

// IsRequired reports whether a command line must have the flag.
func (f Flag) IsRequired() bool { return f.required }

// NotEmpty refuses an empty text, which Belfry would take for an absent field.
func (f Flag) NotEmpty() Flag {
	f.notEmpty = true
	return f
}

// NoFilter says that the flag selects no records, so RefuseEmptyFilters lets it be empty.
func (f Flag) NoFilter() Flag {
	f.noFilter = true
	return f
}

func (f Flag) declare() cli.Flag {
	switch f.kind {
	case kindStrings:
		return &cli.StringSliceFlag{Name: f.name, Usage: f.usage, Aliases: f.aliases, EnvVars: f.variables, DefaultText: f.defaultText, KeepSpace: f.keepSpace}
	case kindBool:
		return &cli.BoolFlag{Name: f.name, Usage: f.usage, Aliases: f.aliases, EnvVars: f.variables, DefaultText: f.defaultText, DisableDefaultText: f.defaultText == ""}
	case kindInt:
		return &cli.IntFlag{Name: f.name, Usage: f.usage, Aliases: f.aliases, EnvVars: f.variables, DefaultText: f.defaultText}
	case kindUint64:
		return &cli.Uint64Flag{Name: f.name, Usage: f.usage, Aliases: f.aliases, EnvVars: f.variables, DefaultText: f.defaultText}
	default:
		return &cli.StringFlag{Name: f.name, Usage: f.usage, Aliases: f.aliases, EnvVars: f.variables, DefaultText: f.defaultText, Value: f.byDefault}
	}
}
