package sheet

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api/jsonsplit"
)

// Field returns a field of the item; "" unless it is a string.
func (r Row) Field(name string) string { return objectOf(r.Item).text(name) }

// Has reports whether the item has a field.
func (r Row) Has(name string) bool { return objectOf(r.Item).has(name) }

// Set changes a field of the item, or removes it if the value is nil.
func (r *Row) Set(name string, value any) {
	fields := objectOf(r.Item)

	if value == nil {
		fields.remove(name)
	} else {
		fields.set(name, encode(value))
	}
	r.Item = fields.sorted().json()
}

// object is a JSON object that is split into its members, so that the steps of an import need not parse it again. It
// keeps their order, and duplicate names, for which Belfry refuses the row. Of duplicates, the last counts.
type object []member

type member struct {
	name  string
	value jsontext.Value
}

// objectOf returns nil unless the value is an object. The members share its memory.
func objectOf(value jsontext.Value) object {
	if !value.IsValid(lenient) {
		return nil
	}
	return split(value)
}

// split is objectOf for JSON that is known to be valid, such as a member of an object.
func split(value jsontext.Value) object {
	if value.Kind() != jsontext.KindBeginObject {
		return nil
	}

	members := make(object, 0, usualMembers)
	for name, value := range jsonsplit.Members(value) {
		members = append(members, member{name, value})
	}
	return members
}

// usualMembers has room for the fields of most items.
const usualMembers = 8

// get returns nil if the object has no such member.
func (o object) get(name string) jsontext.Value {
	for _, m := range slices.Backward(o) {
		if m.name == name {
			return m.value
		}
	}
	return nil
}

func (o object) has(name string) bool { return o.get(name) != nil }

// text returns "" unless the member is a string.
func (o object) text(name string) string { return jsonsplit.Text(o.get(name)) }

func (o *object) set(name string, value jsontext.Value) {
	for n := len(*o) - 1; n >= 0; n-- {
		if (*o)[n].name == name {
			(*o)[n].value = value
			return
		}
	}
	*o = append(*o, member{name, value})
}

func (o *object) remove(name string) {
	*o = slices.DeleteFunc(*o, func(m member) bool { return m.name == name })
}

// sorted orders the members by name and drops duplicates, in place.
func (o object) sorted() object {
	slices.SortStableFunc(o, func(a, b member) int { return strings.Compare(a.name, b.name) })

	unique := o[:0]
	for n, m := range o {
		if n+1 == len(o) || o[n+1].name != m.name {
			unique = append(unique, m)
		}
	}
	return unique
}

func (o object) json() jsontext.Value {
	size := len("{}")
	for _, m := range o {
		size += len(m.name) + len(m.value) + len(`"":,`)
	}

	text := append(make(jsontext.Value, 0, size), '{')
	for n, m := range o {
		if n > 0 {
			text = append(text, ',')
		}

		text, _ = jsontext.AppendQuote(text, m.name) // invalid UTF-8 becomes U+FFFD
		text = append(text, ':')
		text = append(text, m.value...)
	}
	return append(text, '}')
}

// lenient accepts invalid UTF-8 and duplicate names, so that Belfry refuses only the row that has them.
var lenient = json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))

func quote(text string) jsontext.Value {
	value, _ := jsontext.AppendQuote(make([]byte, 0, len(text)+len(`""`)), text) // invalid UTF-8 becomes U+FFFD
	return value
}

// encode writes values that always have JSON, such as those that were read from it.
func encode(value any) jsontext.Value {
	text, _ := json.Marshal(value, json.Deterministic(true), lenient)
	return text
}
