// Package signature finds the parameters of a function in the text of its code.
//
// It needs no Python and runs no code, so it also works for drafts and for functions that earlier releases have stored.
// In doubt, a parameter is optional and has no type: a false warning costs more than a missing one.
package signature

import (
	"cmp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

const (
	// parametersMax bounds the fields of a form, and choicesMax the options of one.
	parametersMax = 500
	choicesMax    = 300
	// defaultBytesMax bounds the default that a field shows.
	defaultBytesMax = 200
)

// Signature is what the text of the code tells about the data of execute.
type Signature struct {
	// Fields are the named parameters, and then the keys that execute reads from **kwargs.
	Fields []api.Parameter
	// Annotated names the Fields whose Type comes from an annotation. A default only suggests a type.
	Annotated []string
	decorated bool
	known     bool   // execute was found, and no decorator may change it
	args      string // the name after *
	kwargs    string // the name after **
}

// Names says whether the signature shows a parameter of this name, other than *args and **kwargs.
func (s Signature) Names(name string) bool {
	p, found := s.field(name)
	return found && !p.FromKwargs
}

// MayTake is false if the function is known to take no argument of this name.
func (s Signature) MayTake(name string) bool {
	return !s.known || s.Names(name) || name == s.args || s.kwargs != "" && name != s.kwargs
}

// Named returns the named parameters, with only Name and Required. It returns nil if a decorator may change them.
func (s Signature) Named() []api.Parameter {
	if s.decorated {
		return nil
	}

	var named []api.Parameter
	for _, p := range s.Fields {
		if !p.FromKwargs {
			named = append(named, api.Parameter{Name: p.Name, Required: p.Required})
		}
	}
	return named
}

// Read returns the signature of the last definition of execute. It is empty if the code has none.
func Read(code string) Signature {
	code = strings.TrimPrefix(code, "\ufeff")
	s := scanner{code: code}

	last := new(definition) // a later definition replaces an earlier one
	var inBody, decorated bool
	for l, found := s.next(); found; l, found = s.next() {
		if l.indent > 0 {
			if inBody {
				last.readStatement(l)
			}
			continue
		}

		head := l.tokens
		if head.text(0) == "async" {
			head = head[1:]
		}

		inBody = head.text(0) == "def" && head.text(1) == "execute" && head.text(2) == "("
		if inBody {
			last = &definition{code: code, decorated: decorated, uncertain: decorated}
			last.readHead(head[2:])
		}
		decorated = head.text(0) == "@"
	}
	return Signature{
		Fields: last.parameters, Annotated: last.annotated, decorated: last.decorated,
		known: last.code != "" && !last.decorated, args: last.args, kwargs: last.kwargs,
	}
}

// definition is one def of execute, as far as it has been read.
type definition struct {
	code       string
	decorated  bool
	parameters []api.Parameter
	annotated  []string
	args       string // the name after *
	kwargs     string // the name after **
	indent     int    // of the body
	// uncertain says that later statements may not run, or may see keys that the data does not have.
	uncertain bool
	assigned  map[string]bool // the keys that the code itself has set
}

// readHead reads from the opening bracket on. Under a decorator, parameters are optional, since it may supply them.
func (d *definition) readHead(head tokens) {
	list, closed := head.inside(0)
	if !closed {
		return
	}

	for n, part := range list.split(",") {
		switch name := part.text(0); {
		case name == "*" && part.text(1) == "*":
			d.kwargs = part.text(2)
		case name == "*":
			d.args = part.text(1)
		case n == 0, d.decorated && name == "current_user", name == "", !isWord(name[0]): // the user comes first, unless a decorator moves it
		default:
			declaration, value := part.cut("=")
			_, annotation := declaration.cut(":")

			p := d.withDefault(strings.Clone(name), value)
			p.Required = (len(value) == 0 || isMarkedRequired(annotation, d.code)) && !d.decorated
			if p.Required {
				p.Default = ""
			}
			if len(annotation) > 0 {
				p.Type, p.Choices = typeOfAnnotation(annotation, 0)
				d.annotated = append(d.annotated, p.Name)
			}
			d.add(p)
		}
	}

	_, body := head.cut(":")
	if len(body) > 0 {
		d.readStatement(line{tokens: body})
	}
}

// isMarkedRequired recognizes Annotated[T, "required"]. Such a parameter has a default only so that the code can report its
// absence: Python's own TypeError would be retried.
func isMarkedRequired(annotation tokens, code string) bool {
	return annotation.text(0) == "Annotated" && strings.HasSuffix(annotation.source(code), `, "required"]`)
}

func (d *definition) withDefault(name string, value tokens) api.Parameter {
	source := value.source(d.code)
	if len(source) > defaultBytesMax {
		source = strings.ToValidUTF8(source[:defaultBytesMax], "") + "…"
	}
	return api.Parameter{Name: name, Default: strings.Clone(source), Type: typeOfValue(value)}
}

// add notes a parameter. The first use of a key says whether it is required.
func (d *definition) add(p api.Parameter) {
	n := slices.IndexFunc(d.parameters, func(known api.Parameter) bool { return known.Name == p.Name })
	switch {
	case n < 0 && len(d.parameters) < parametersMax:
		d.parameters = append(d.parameters, p)
	case n >= 0 && d.parameters[n].FromKwargs && !d.parameters[n].Required:
		known := &d.parameters[n]
		known.Type = cmp.Or(known.Type, p.Type)
		known.Default = cmp.Or(known.Default, p.Default)
	}
}
