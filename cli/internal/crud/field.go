package crud

import (
	"maps"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/node/api"
)

// FieldFlag is a flag that sets a field of a record.
type FieldFlag struct {
	cli.Flag
	Name string // of the field; "" for the flag's, with _ for -
	// Value reads the flag. nil leaves the field out.
	Value func(s *cmdkit.Session, flag string) (any, error)
}

// SeveralFields is the value of a flag that sets several fields.
type SeveralFields map[string]any

func TextField(flag, usage string) FieldFlag {
	return FieldFlag{Flag: cmdkit.TextFlag(flag, usage), Value: func(s *cmdkit.Session, flag string) (any, error) { return s.Line.Flags.String(flag), nil }}
}

// ListField may be repeated. Its value is the words of all its texts.
func ListField(flag, usage string) FieldFlag {
	return FieldFlag{Flag: &cli.StringSliceFlag{Name: flag, Usage: usage}, Value: func(s *cmdkit.Session, flag string) (any, error) { return s.Line.Words(flag), nil }}
}

func numberField(flag, usage, byDefault string) FieldFlag {
	return FieldFlag{Flag: cmdkit.IntFlag(flag, usage, byDefault), Value: func(s *cmdkit.Session, flag string) (any, error) { return s.Line.Flags.Int(flag), nil }}
}

func BoolField(flag, usage string, aliases ...string) FieldFlag {
	return FieldFlag{Flag: cmdkit.BoolFlag(flag, usage, aliases...), Value: func(s *cmdkit.Session, flag string) (any, error) { return s.Line.Flags.Bool(flag), nil }}
}

func jsonField(flag, usage string) FieldFlag {
	return FieldFlag{Flag: cmdkit.TextFlag(flag, usage), Value: func(s *cmdkit.Session, flag string) (any, error) { return s.Line.Data(flag) }}
}

// As sets the name of the field.
func (f FieldFlag) As(name string) FieldFlag {
	f.Name = name
	return f
}

// By replaces the function that reads the flag.
func (f FieldFlag) By(value func(s *cmdkit.Session, flag string) (any, error)) FieldFlag {
	f.Value = value
	return f
}

func FlagsOf(fields []FieldFlag) []cli.Flag {
	flags := make([]cli.Flag, len(fields))
	for n, f := range fields {
		flags[n] = f.Flag
	}
	return flags
}

// ReadFields returns the fields whose flags are given.
func ReadFields(s *cmdkit.Session, fields []FieldFlag) (map[string]any, error) {
	record := map[string]any{}
	for _, f := range fields {
		flag := f.Names()[0]
		if !s.Line.Flags.IsSet(flag) {
			continue
		}
		value, err := f.Value(s, flag)
		if err != nil {
			return nil, err
		}
		name := f.Name
		if name == "" {
			name = strings.ReplaceAll(flag, "-", "_")
		}
		switch value := value.(type) {
		case nil:
		case SeveralFields:
			maps.Copy(record, value)
		default:
			record[name] = value
		}
	}
	return record, nil
}

// readRemovable reads a text. An empty one removes the field.
func readRemovable(s *cmdkit.Session, flag string) (any, error) {
	if text := s.Line.Flags.String(flag); text != "" {
		return text, nil
	}
	return jsontext.Value("null"), nil
}

// ReadRetry reads the flag --retry: a number of attempts, or the whole object.
func ReadRetry(s *cmdkit.Session, flag string) (any, error) {
	text := s.Line.Flags.String(flag)
	if n, err := strconv.Atoi(text); err == nil {
		return api.RetryInput{MaxAttempts: &n}, nil
	}
	var in api.RetryInput
	if err := json.Unmarshal([]byte(text), &in, json.RejectUnknownMembers(true)); err != nil {
		return nil, cmderr.Usagef(`--retry %s is not valid: write a number of attempts, or {"max_attempts": 3, "backoff": "10s", "multiplier": 2, "max_backoff": "10m"}`, text)
	}
	return in, nil
}

// disownField takes a record out of its project.
func disownField() FieldFlag {
	return BoolField("disown", "take it out of the project that owns it, so that another one can adopt it").As("applied").By(func(s *cmdkit.Session, flag string) (any, error) {
		if !s.Line.Flags.Bool(flag) {
			return nil, nil //nolint:nilnil // the field is left out
		}
		return jsontext.Value("null"), nil
	})
}
