package expression

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"strings"
)

const (
	open   = "{{"
	closed = "}}"
	// resultBytesMax bounds what a template gives. Callers have lower limits, and better errors for them.
	resultBytesMax = 1 << 20
	// closingsMax is how many "}}" within an expression are tried as its end.
	closingsMax = 10
)

// Template is a compiled text with {{ expressions }}.
type Template struct {
	texts   []string // before, between and after the expressions
	values  []program
	sources []string
}

// NewTemplate compiles a text of a rule.
func NewTemplate(text string) (*Template, error) { return ofRules().Template(text) }

// Template compiles a text.
func (l Language) Template(text string) (*Template, error) {
	l.template = text

	t := new(Template)
	for {
		before, rest, found := strings.Cut(text, open)
		if t.texts = append(t.texts, before); !found {
			return t, nil
		}
		p, length, err := l.firstExpression(rest)
		if err != nil {
			return nil, err
		}
		t.values, t.sources, text = append(t.values, p), append(t.sources, strings.TrimSpace(rest[:length])), rest[length+len(closed):]
	}
}

// firstExpression compiles a text up to the "}}" that ends it. Objects and texts within it may have that, too.
func (l Language) firstExpression(text string) (p program, length int, first error) {
	for from, tries := 0, 0; tries < closingsMax; from, tries = length+1, tries+1 {
		at := strings.Index(text[from:], closed)
		if at < 0 {
			break
		}
		length = from + at
		p, err := l.compile(text[:length])
		if err == nil {
			return p, length, nil
		}
		if first == nil {
			first = fmt.Errorf("{{%s}}: %w", withoutBreaks(text[:length]), err)
		}
	}
	if first == nil {
		first = errors.New(`{{ has no }} after it: close it, or write {{ "{{" }} for the braces themselves`)
	}
	return p, 0, first
}

// Key fills the template in. It refuses empty values: else all messages without the value would share a key.
func (t *Template) Key(s *Scope) (string, error) {
	s.refill()

	key, err := t.text(s, true)
	text, _ := key.(string)
	return text, err
}

// text returns a string. Unless it is needed for a key, it may return a withheld value instead.
func (t *Template) text(s *Scope, needed bool) (any, error) {
	var b joined
	for n, p := range t.values {
		piece, err := p.runForText(s)
		if err == nil {
			piece, err = s.piece(piece, needed)
		}
		if err != nil {
			return nil, err
		}
		if piece == "" && needed {
			return nil, fmt.Errorf("%s is empty", withoutBreaks(t.sources[n]))
		}

		b.addLiteral(t.texts[n], needed)
		if err := b.add(piece); err != nil {
			return nil, err
		}
		if b.Len() > resultBytesMax {
			return nil, errBudget
		}
	}

	b.addLiteral(t.texts[len(t.values)], needed)
	return b.value(), nil
}

// piece returns a value as a part of a text: a string, or a withheld value.
func (s *Scope) piece(value any, needed bool) (any, error) {
	if needed {
		return s.keyPart(value)
	}
	if _, isWithheld := value.(withheld); isWithheld {
		return value, nil
	}

	text, err := textOf(value, false)
	if err != nil {
		return jsonText(s.cipher, value, err)
	}
	return text, nil
}

// runForText keeps all digits of a fraction that the program only passes on. It rounds them if the program calculates.
func (p program) runForText(s *Scope) (any, error) {
	if s.exact != nil {
		if value, err := p.run(&Scope{Event: s.exact, Subject: s.Subject, Delivery: s.Delivery, Budget: s.Budget}); err == nil {
			return value, nil
		}
	}
	return p.run(s)
}

// value fills the template in. If it is one expression and nothing else, the value keeps its type.
func (t *Template) value(s *Scope) (any, error) {
	if len(t.values) == 1 && t.texts[0] == "" && t.texts[1] == "" {
		return t.values[0].run(s)
	}
	return t.text(s, false)
}

func marshal(value any) ([]byte, error) {
	encoded, err := json.Marshal(value, json.Deterministic(true), jsontext.AllowInvalidUTF8(true))
	if w, ok := errors.AsType[withheld](err); ok {
		return nil, w
	}
	if err != nil {
		return nil, errors.New("a value is not JSON, such as that of a division by zero")
	}
	return encoded, nil
}

// Data is compiled JSON whose texts have {{ expressions }}. Names of fields stay as they are.
type Data struct {
	plain     [][]byte // before, between and after the templates
	templates []*Template
}

// NewData compiles the data of a rule.
func NewData(data string) (*Data, error) { return ofRules().Data(data) }

// Data compiles valid JSON.
func (l Language) Data(data string) (*Data, error) {
	d, decoder, from := new(Data), jsontext.NewDecoder(strings.NewReader(data)), 0
	for int(decoder.InputOffset()) < len(data) {
		within, count := decoder.StackIndex(decoder.StackDepth())
		if decoder.PeekKind() != jsontext.KindString || within == jsontext.KindBeginObject && count%2 == 0 {
			if _, err := decoder.ReadToken(); err != nil {
				return nil, err
			}
			continue
		}
		raw, err := decoder.ReadValue()
		if err != nil {
			return nil, err
		}
		if !bytes.Contains(raw, []byte(open)) {
			continue
		}
		text, _ := jsontext.AppendUnquote(nil, raw) // it was just read
		t, err := l.Template(string(text))
		if err != nil {
			return nil, err
		}
		end := int(decoder.InputOffset())
		d.plain, d.templates, from = append(d.plain, []byte(data[from:end-len(raw)])), append(d.templates, t), end
	}
	d.plain = append(d.plain, []byte(data[from:]))
	return d, nil
}

// Fill fills the templates in. Values become JSON values or parts of texts, never a part of the JSON around them.
func (d *Data) Fill(s *Scope) (filled jsontext.Value, _ error) {
	s.refill()
	for n, t := range d.templates {
		value, err := t.value(s)
		if err != nil {
			return nil, err
		}
		encoded, err := encode(value)
		if err != nil {
			return nil, err
		}
		if filled = append(append(filled, d.plain[n]...), encoded...); len(filled) > resultBytesMax {
			return nil, errBudget
		}
	}
	return append(filled, d.plain[len(d.templates)]...), nil
}
