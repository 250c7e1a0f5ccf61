package lock

import (
	"fmt"
	"regexp"
	"strings"
)

// The lines of the comment that begins a lock. Earlier releases read only the first two kinds, and skip the others.
const (
	headingFormat  = "# Locked by Belfry for Python %s and later, from:"
	sourcePrefix   = "#   "
	optionPrefix   = "# With tool.uv."
	pythonPrefix   = "# Only for Python "
	platformPrefix = "# Only on "
	warningPrefix  = "# Warning: "
)

var headingForm = regexp.MustCompile("^" + fmt.Sprintf(headingFormat, `(3\.[0-9]+)`) + "$")

// readHeading reads a line after the first one, and says whether it belongs to the heading.
func (l *Lock) readHeading(line string) bool {
	switch {
	case strings.HasPrefix(line, sourcePrefix):
		l.From = append(l.From, line[len(sourcePrefix):])
	case strings.HasPrefix(line, optionPrefix):
		l.Options = append(l.Options, line[len(optionPrefix):])
	case strings.HasPrefix(line, pythonPrefix):
		l.Require(line[len(pythonPrefix):])
	case strings.HasPrefix(line, platformPrefix):
		l.Platform = line[len(platformPrefix):]
	case strings.HasPrefix(line, warningPrefix):
		l.Warnings = append(l.Warnings, line[len(warningPrefix):])
	default:
		return false
	}
	return true
}

func (l Lock) heading() string {
	var b strings.Builder
	write := func(prefix string, values ...string) {
		for _, value := range values {
			if value != "" {
				b.WriteString(prefix + value + "\n")
			}
		}
	}

	write("", fmt.Sprintf(headingFormat, l.Python))
	write(sourcePrefix, canonical(l.From)...)
	write(optionPrefix, l.Options...)
	write(pythonPrefix, strings.Join(l.onlyPython, ", "))
	write(platformPrefix, l.Platform)
	write(warningPrefix, l.Warnings...)
	return b.String()
}
