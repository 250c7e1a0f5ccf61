package api

import (
	"reflect"
	"slices"
	"strings"
)

// Operation describes one operation of the API. Access, routing, timeouts and the clients follow from it, and so do the
// OpenAPI document and the reference.
type Operation struct {
	// Name is the entity and the verb, such as "item.create".
	Name string
	// Request and Response are the types of the JSON bodies.
	Request, Response reflect.Type
	// Fields says where the request differs from its type.
	Fields FieldRules
	// Role is the lowest role that may call it: none, viewer, sender, editor or superuser. The rights of auditors, operators
	// and maintainers follow from it and from Traits: see package access.
	Role   string
	Traits Trait
	// Doc says in one sentence what it does.
	Doc string
}

// FieldRules has what the type of a request cannot show, since several operations share it. A type of its own needs no
// rules: a tag without omitzero marks a required field. The lists have JSON names. Do not modify them.
type FieldRules struct {
	Required, Optional []string
	Unused             []string // the operation refuses or ignores them
	NotNull            []string // they may be absent, but not null
}

// Operations lists all operations of this version, grouped by entity.
func Operations() []Operation { return slices.Clone(operations) }

// OperationOf returns the operation with a name such as "item.create". For an unknown name it returns the zero value,
// which has no name, no role and no traits.
func OperationOf(name string) Operation { return operationsByName[name] }

// Entity is the first part of the name.
func (o Operation) Entity() string {
	entity, _, _ := strings.Cut(o.Name, ".")
	return entity
}

// Verb is the second part of the name.
func (o Operation) Verb() string {
	_, verb, _ := strings.Cut(o.Name, ".")
	return verb
}

// Has reports whether the operation has all the given traits.
func (o Operation) Has(traits Trait) bool { return o.Traits&traits == traits }

// Verbs lists the verbs of each entity that this version has.
func Verbs() map[string][]string {
	verbs := map[string][]string{}
	for _, o := range operations {
		verbs[o.Entity()] = append(verbs[o.Entity()], o.Verb())
	}
	return verbs
}

var operationsByName = indexByName(operations)

func indexByName(list []Operation) map[string]Operation {
	index := make(map[string]Operation, len(list))
	for _, o := range list {
		index[o.Name] = o
	}
	return index
}

// row makes a row of the table of operations.
func row[Request, Response any](name, role string, traits Trait, doc string) Operation {
	return Operation{Name: name, Request: reflect.TypeFor[Request](), Response: reflect.TypeFor[Response](), Role: role, Traits: traits, Doc: doc}
}

func (o Operation) requires(fields ...string) Operation {
	o.Fields.Required = fields
	return o
}

func (o Operation) optional(fields ...string) Operation {
	o.Fields.Optional = fields
	return o
}

func (o Operation) without(fields ...string) Operation {
	o.Fields.Unused = fields
	return o
}

func (o Operation) notNull(fields ...string) Operation {
	o.Fields.NotNull = fields
	return o
}
