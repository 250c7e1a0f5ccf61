package signature

import (
	"cmp"
	"slices"
)

// argumentTokensMax bounds the search for the end of a call, so that nested calls take linear time.
const argumentTokensMax = 1000

// readStatement finds the keys that a line of the body reads.
func (d *definition) readStatement(l line) {
	d.indent = cmp.Or(d.indent, l.indent)
	ts := l.tokens
	always := l.indent == d.indent && !slices.ContainsFunc(ts, isBranch)

	for n, t := range ts {
		if t.text == d.kwargs && ts.text(n-1) != "." {
			d.readUse(ts[:min(len(ts), n+argumentTokensMax)], n, always)
		}
	}

	if slices.ContainsFunc(ts, func(t token) bool { return t.text == "return" }) {
		d.uncertain = true
	}
}

func isBranch(t token) bool {
	switch t.text {
	case "if", "elif", "else", "and", "or", "for", "while", "try", "except", "with", "lambda", "def", "assert":
		return true
	}
	return false
}

// readUse reads the use of kwargs at n. always says that the line evaluates it in any case.
func (d *definition) readUse(ts tokens, n int, always bool) {
	var key, fallback tokens
	required := false

	switch method := ts.text(n + 2); {
	case ts.text(n+1) == "[":
		key, _ = ts.inside(n + 1)
		required = true

		end := n + len(key) + 3
		if ts.text(end) == "=" && ts.text(end+1) != "=" && ts[n].depth == 0 {
			d.noteAssignment(key.plainString(), ts[end:])
			return
		}
	case ts.text(n+1) == "." && ts.text(n+3) == "(" && (method == "get" || method == "pop" || method == "setdefault"):
		arguments, _ := ts.inside(n + 3)
		key, fallback = arguments.cut(",")
		fallback, _ = fallback.cut(",")
		required = method == "pop" && len(fallback) == 0
	case n >= 3 && ts.text(n-1) == "in" && ts.text(n-2) == "not":
		key = ts[n-3 : n-2]
	case n >= 2 && ts.text(n-1) == "in":
		key = ts[n-2 : n-1]
	}

	name := key.plainString()
	if name == "" { // such as kwargs.update(defaults)
		d.uncertain = true
		return
	}
	if d.assigned[name] {
		return
	}

	p := d.withDefault(name, fallback)
	p.FromKwargs = true
	p.Required = required && always && !d.uncertain
	d.add(p)
}

// noteAssignment keeps a key that the code sets out of the form, unless its value comes from the data.
func (d *definition) noteAssignment(name string, value tokens) {
	if name == "" || slices.ContainsFunc(value, func(t token) bool { return t.text == d.kwargs }) {
		d.uncertain = true
		return
	}

	if d.assigned == nil {
		d.assigned = map[string]bool{}
	}
	d.assigned[name] = true
}
