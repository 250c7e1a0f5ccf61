package title

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record/confidential"
	"github.com/belfryhq/belfry/node/record/signature"
)

// In characters:
const (
	summaryLengthMax = 90 // so that a title fits a row of a list, and the subject of a mail
	valueLengthMax   = 40 // of a name or a value; a UUID fits
)

// depthMax is how many objects or lists a summary opens within each other. Deeper values may be pairs, such as headers.
const depthMax = 1

// Objects with these fields stand for other values.
const (
	typedField = "__value__"    // kombu's form of a date, a decimal or a UUID
	largeField = "belfry_value" // a value in a file: see valstorm/_large.py
	fileField  = "belfry_file"  // a file
)

const more = "…"

// summary writes the first arguments as in Python. It is "" for a call without arguments.
func (c call) summary(f *eventlog.FunctionSpec) string {
	if c.isEncoded {
		return c.described(f)
	}

	var parameters []string
	list := list{room: summaryLengthMax}

	for position, a := range c.arguments {
		isPositional := a.name == "" || position < c.positionals
		isConfidential := slices.Contains(f.Confidential, a.name) || isPositional && confidential.HasPosition(f, position)

		if a.name == "" && parameters == nil {
			parameters = signature.Positional(f.Task)
		}
		if a.name == "" && position < len(parameters) {
			a.name = parameters[position]
		}

		if !list.add(labeled(a.name, "=", a.value, isConfidential, 0)) {
			break
		}
	}
	return api.Cut(list.String(), summaryLengthMax+len(", "+more)) // the first argument may be longer
}

// described repeats the sender's description of encoded arguments. That is free text, so one sensitive name hides all of it.
func (c call) described(f *eventlog.FunctionSpec) string {
	args := c.argsRepr
	if strings.HasPrefix(args, "(") || strings.HasPrefix(args, "[") {
		args = strings.TrimSuffix(trimEnds(args), ",")
	}

	kwargs := c.kwargsRepr
	if kwargs == "{}" {
		kwargs = ""
	}

	text := strings.Trim(args+", "+kwargs, ", ")
	isUnknown := c.argsRepr == "" && c.kwargsRepr == ""
	hidesMore := strings.Contains(text, "argsrepr") // an argument is a signature that hides its own arguments

	if isUnknown || hidesMore || text != "" && (len(f.Confidential) > 0 || isSensitive(f.Task.Signature) || isSensitive(text)) {
		return more
	}
	return api.Cut(harmless(showRepr(text)), summaryLengthMax)
}

// trimEnds removes the brackets around a text.
func trimEnds(text string) string {
	if strings.HasSuffix(text, ")") || strings.HasSuffix(text, "]") {
		return text[1 : len(text)-1]
	}
	return text[1:] // Celery has cut a long text
}

// list joins parts while they fit. The first part always fits.
type list struct {
	parts []string
	room  int // in characters
}

// add reports whether the part has fitted.
func (l *list) add(part string) bool {
	l.room -= utf8.RuneCountInString(part)
	if l.room < 0 && len(l.parts) > 0 {
		l.parts = append(l.parts, more)
		return false
	}

	l.parts = append(l.parts, part)
	l.room -= len(", ")
	return true
}

func (l *list) String() string { return strings.Join(l.parts, ", ") }

func labeled(name, separator string, value raw, isMasked bool, depth int) string {
	label := ""
	if name != "" {
		label = short(name) + separator
	}

	if isMasked || isSensitive(name) {
		return label + masked
	}
	return label + show(value, depth)
}

func show(value raw, depth int) string {
	switch value.kind() {
	case '"':
		return showText(value.text(), `"`)
	case '{':
		return showObject(value, depth)
	case '[':
		return "[" + showMembers(value, depth) + "]"
	case 't':
		return "True"
	case 'f':
		return "False"
	case 'n':
		return "None"
	}
	return short(string(value))
}

func showText(text, quote string) string {
	text = withoutQuery(text)
	if mayHaveCredential(text) {
		return masked
	}
	return quote + short(text) + quote
}

func showObject(object raw, depth int) string {
	for name, value := range object.members() {
		switch name {
		case largeField: // its text continues with the beginning of the value, which cannot be masked
			size, _, _ := strings.Cut(value.text(), ":")
			return "<" + short(size) + ">"
		case fileField:
			if object.field(largeField) == nil {
				return "<" + strings.TrimSpace("file "+short(object.field("name").text())) + ">"
			}
		case typedField:
			if text := typedText(value); text != "" {
				return showText(text, "")
			}
			object = value
		}
	}

	if object.kind() != '{' {
		return show(object, depth)
	}
	return "{" + showMembers(object, depth) + "}"
}

// typedText returns the usual text of one of kombu's typed values, or "".
func typedText(value raw) string {
	const uuidDigits = 32

	hex := value.field("hex").text()
	if len(hex) != uuidDigits {
		return cmp.Or(hex, value.text())
	}
	return strings.Join([]string{hex[:8], hex[8:12], hex[12:16], hex[16:20], hex[20:]}, "-")
}

func showMembers(container raw, depth int) string {
	list := list{room: valueLengthMax}
	var previous string // in ["--password", "x"], it names the next value

	for name, value := range container.members() {
		if depth == depthMax {
			return more
		}

		if !list.add(labeled(name, ": ", value, isSensitive(previous), depth+1)) {
			break
		}
		previous = api.Cut(value.text(), valueLengthMax)
	}
	return list.String()
}

func short(text string) string {
	return api.Cut(harmless(api.Cut(text, valueLengthMax)), valueLengthMax)
}

// harmless escapes the characters that break a line, command a terminal, or reorder the text around them.
func harmless(text string) string {
	if !strings.ContainsFunc(text, isControl) {
		return text
	}

	var escaped strings.Builder
	for _, r := range text {
		if isControl(r) {
			escaped.WriteString(strings.Trim(fmt.Sprintf("%+q", r), "'"))
		} else {
			escaped.WriteRune(r)
		}
	}
	return escaped.String()
}

func isControl(r rune) bool {
	return unicode.IsControl(r) || r > unicode.MaxLatin1 && unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}
