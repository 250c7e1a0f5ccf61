package cli

import (
	"maps"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/node/api"
)

// fieldFlag is a flag that sets a field of a record.
type fieldFlag struct {
	cli.Flag
	name string // of the field; "" for the flag's, with _ for -
	// value reads the flag. nil leaves the field out.
	value func(s *session, flag string) (any, error)
}

// severalFields is the value of a flag that sets several fields.
type severalFields map[string]any

func textField(flag, usage string) fieldFlag {
	return fieldFlag{Flag: textFlag(flag, usage), value: func(s *session, flag string) (any, error) { return s.line.flags.String(flag), nil }}
}

// listField may be repeated. Its value is the words of all its texts.
func listField(flag, usage string) fieldFlag {
	return fieldFlag{Flag: &cli.StringSliceFlag{Name: flag, Usage: usage}, value: func(s *session, flag string) (any, error) { return s.line.words(flag), nil }}
}

func numberField(flag, usage, byDefault string) fieldFlag {
	return fieldFlag{Flag: intFlag(flag, usage, byDefault), value: func(s *session, flag string) (any, error) { return s.line.flags.Int(flag), nil }}
}

func boolField(flag, usage string, aliases ...string) fieldFlag {
	return fieldFlag{Flag: boolFlag(flag, usage, aliases...), value: func(s *session, flag string) (any, error) { return s.line.flags.Bool(flag), nil }}
}

func jsonField(flag, usage string) fieldFlag {
	return fieldFlag{Flag: textFlag(flag, usage), value: func(s *session, flag string) (any, error) { return s.line.data(flag) }}
}

// as sets the name of the field.
func (f fieldFlag) as(name string) fieldFlag {
	f.name = name
	return f
}

// by replaces the function that reads the flag.
func (f fieldFlag) by(value func(s *session, flag string) (any, error)) fieldFlag {
	f.value = value
	return f
}

func flagsOf(fields []fieldFlag) []cli.Flag {
	flags := make([]cli.Flag, len(fields))
	for n, f := range fields {
		flags[n] = f.Flag
	}
	return flags
}

// readFields returns the fields whose flags are given.
func readFields(s *session, fields []fieldFlag) (map[string]any, error) {
	record := map[string]any{}
	for _, f := range fields {
		flag := f.Names()[0]
		if !s.line.flags.IsSet(flag) {
			continue
		}
		value, err := f.value(s, flag)
		if err != nil {
			return nil, err
		}
		name := f.name
		if name == "" {
			name = strings.ReplaceAll(flag, "-", "_")
		}
		switch value := value.(type) {
		case nil:
		case severalFields:
			maps.Copy(record, value)
		default:
			record[name] = value
		}
	}
	return record, nil
}

// readRemovable reads a text. An empty one removes the field.
func readRemovable(s *session, flag string) (any, error) {
	if text := s.line.flags.String(flag); text != "" {
		return text, nil
	}
	return jsontext.Value("null"), nil
}

// readRetry reads the flag --retry: a number of attempts, or the whole object.
func readRetry(s *session, flag string) (any, error) {
	text := s.line.flags.String(flag)
	if n, err := strconv.Atoi(text); err == nil {
		return api.RetryInput{MaxAttempts: &n}, nil
	}
	var in api.RetryInput
	if err := json.Unmarshal([]byte(text), &in, json.RejectUnknownMembers(true)); err != nil {
		return nil, usagef(`--retry %s is not valid: write a number of attempts, or {"max_attempts": 3, "backoff": "10s", "multiplier": 2, "max_backoff": "10m"}`, text)
	}
	return in, nil
}

// disownField takes a record out of its project.
func disownField() fieldFlag {
	return boolField("disown", "take it out of the project that owns it, so that another one can adopt it").as("applied").by(func(s *session, flag string) (any, error) {
		if !s.line.flags.Bool(flag) {
			return nil, nil //nolint:nilnil // the field is left out
		}
		return jsontext.Value("null"), nil
	})
}
