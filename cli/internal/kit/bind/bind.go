// Package bind declares flags and binds each one to a typed field.
//
//	var opts struct {
//		since  string
//		dryRun bool
//	}
//	flags := Flags{
//		Time(&opts.since, "since", "the messages since `TIME`").Required(),
//		Bool(&opts.dryRun, "dry-run", "only list them"),
//	}
//
// The fields are set once, in the order of the flags, before the command runs. An absent flag leaves its field as it
// is. So the field of an Optional flag is nil unless the flag is given.
package bind

import (
	"encoding/json/jsontext"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Parsed binds a flag whose text parse converts. An error of parse ends the command.
func Parsed[T any](field *T, name, usage string, parse func(Value) (T, error)) Flag {
	return Into(field, StringFlag(name, usage), parse)
}

// Into is Parsed for a flag of any kind.
func Into[T any](field *T, flag Flag, parse func(Value) (T, error)) Flag {
	return flag.OnValue(func(v Value) (err error) {
		*field, err = parse(v)
		return err
	})
}

func convert[T any](field *T, flag Flag, get func(Value) T) Flag {
	return Into(field, flag, func(v Value) (T, error) { return get(v), nil })
}

// String binds a text.
func String[T ~string](field *T, name, usage string) Flag {
	return convert(field, StringFlag(name, usage), func(v Value) T { return T(v.Text) })
}

// OptionalString binds a text that may be given empty.
func OptionalString(field **string, name, usage string) Flag {
	return convert(field, StringFlag(name, usage), func(v Value) *string { return &v.Text })
}

// Strings binds a flag that may be repeated.
func Strings(field *[]string, name, usage string) Flag {
	return convert(field, StringsFlag(name, usage), func(v Value) []string { return v.Texts })
}

// List binds a text with commas or spaces between its elements.
func List(field *[]string, name, usage string) Flag {
	return convert(field, StringFlag(name, usage), Value.List)
}

// Lists binds a flag that may be repeated, each time with commas or spaces between its elements.
func Lists(field *[]string, name, usage string) Flag {
	return convert(field, StringsFlag(name, usage), func(v Value) []string { return Value{Text: strings.Join(v.Texts, ",")}.List() })
}

// Bool binds a flag without a value.
func Bool(field *bool, name, usage string) Flag {
	return convert(field, BoolFlag(name, usage), func(v Value) bool { return v.Bool })
}

// OptionalBool binds a flag for which --name=false differs from its absence.
func OptionalBool(field **bool, name, usage string) Flag {
	return convert(field, BoolFlag(name, usage), func(v Value) *bool { return &v.Bool })
}

// Int binds a whole number.
func Int(field *int, name, usage string) Flag {
	return convert(field, IntFlag(name, usage), func(v Value) int { return v.Int })
}

// OptionalInt binds a number for which 0 differs from its absence.
func OptionalInt(field **int, name, usage string) Flag {
	return convert(field, IntFlag(name, usage), func(v Value) *int { return &v.Int })
}

// OptionalUint64 binds a sequence or a revision.
func OptionalUint64(field **uint64, name, usage string) Flag {
	return convert(field, Flag{kind: kindUint64, name: name, usage: usage}, func(v Value) *uint64 { return &v.Uint64 })
}

// Duration binds a duration that is 0 or more.
func Duration(field *time.Duration, name, usage string) Flag {
	return Parsed(field, name, usage, Value.Duration)
}

// Time binds a time for a request: see Value.Time.
func Time(field *string, name, usage string) Flag {
	return convert(field, StringFlag(name, usage), Value.Time)
}

// Ref binds a reference to a record, by id or name.
func Ref(field **api.RefInput, name, usage string) Flag {
	return convert(field, StringFlag(name, usage), func(v Value) *api.RefInput { return &api.RefInput{IDOrName: v.Text} })
}

// Status binds the status of an item or a run, in upper or lower case.
func Status(field *api.Status, name, usage string) Flag {
	return convert(field, StringFlag(name, usage), Value.status)
}

// JSON binds a JSON text or @FILE: see Value.JSON.
func JSON(field *jsontext.Value, name, usage string, limit eventlog.Size, example string) Flag {
	return Parsed(field, name, usage, func(v Value) (jsontext.Value, error) { return v.JSON(limit, example) })
}
