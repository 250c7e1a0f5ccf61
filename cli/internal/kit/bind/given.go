package bind

import (
	"strconv"
	"strings"
)

// Given is a flag as it was on the command line. A repeated flag has one for each value.
type Given struct {
	Name string
	// Value is "" for a flag that takes none.
	Value string
	// Placeholder is the word that stands for the value in the help, such as FILE.
	Placeholder string
}

// Record returns flags that also append themselves to given. Absent, empty and false flags do not.
func (flags Flags) Record(given *[]Given) Flags {
	var recording Flags
	for _, f := range flags {
		if f.given == nil {
			f.given = new(bool)
		}

		recording = append(recording, f.OnValue(func(v Value) error {
			if *f.given {
				*given = append(*given, f.written(v)...)
			}
			return f.store(v)
		}))
	}
	return recording
}

// written returns the flags that give f this value.
func (f Flag) written(v Value) (given []Given) {
	var texts []string
	switch f.kind {
	case kindBool:
		if v.Bool {
			return []Given{{Name: f.name}}
		}
	case kindString:
		texts = []string{v.Text}
	case kindStrings:
		texts = v.Texts
	case kindInt:
		texts = []string{strconv.Itoa(v.Int)}
	case kindUint64:
		texts = []string{strconv.FormatUint(v.Uint64, 10)}
	}

	_, placeholder, _ := strings.Cut(f.usage, "`")
	placeholder, _, _ = strings.Cut(placeholder, "`")
	for _, text := range texts {
		if text != "" {
			given = append(given, Given{Name: f.name, Value: text, Placeholder: placeholder})
		}
	}
	return given
}
