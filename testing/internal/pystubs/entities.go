package pystubs

import (
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

const entitiesHead = `from collections.abc import AsyncIterator, Iterator, Sequence
from typing import Any, Literal, overload

from valstorm.client._values import _Duration, _Object, _String, _Time
from valstorm.client.types import *

class WrongFieldInEach:
    """A keyword of each is misspelled, or has the wrong type."""
`

// eachMistake keeps a known list with a wrong field from matching eachFallback: no loop accepts its result. Each list has
// its own, since a common one would also match a correct call whose name is a union of literals.
const eachMistake = `    @overload
    def each(self, verb: Literal[%q], /, **fields: Any) -> WrongFieldInEach: ...  # type: ignore
`

// eachFallback is the last overload of each. It allows computed names, and the lists of later releases.
const eachFallback = `    @overload
    def each(self, verb: str, /, **fields: Any) -> %sIterator[Any]: ...
`

// client writes the classes of Client or of AsyncClient.
type client struct {
	types       *types
	prefix, def string
}

func entitiesStub(types *types, operations []operation) string {
	blocking := client{types: types, def: "def"}
	async := client{types: types, prefix: "Async", def: "async def"}
	return header + entitiesHead + blocking.classes(operations) + async.classes(operations)
}

// classes writes a class for each entity, and the client's base class.
func (c client) classes(operations []operation) string {
	var entities []string
	methods := map[string]string{}
	for _, op := range operations {
		if !slices.Contains(entities, op.Entity()) {
			entities = append(entities, op.Entity())
		}
		methods[op.Entity()] += c.method(op)
	}

	var classes, attributes string
	for _, entity := range entities {
		class := c.prefix + strings.ToUpper(entity[:1]) + entity[1:] + "Operations"
		classes += fmt.Sprintf("\nclass %s:\n%s", class, methods[entity])
		attributes += fmt.Sprintf("    %s: %s\n", entity, class)
	}
	return classes + fmt.Sprintf("\nclass %sEntities:\n%s%s", c.prefix, attributes, c.each(operations))
}

func (c client) method(op operation) string {
	positional := "self"
	var keywords []field
	for _, f := range fieldsOf(op.request) {
		if f.name == "id" {
			positional += ", " + c.parameter(f)
		} else {
			keywords = append(keywords, f)
		}
	}

	signature := c.signature(op, positional, keywords)
	return fmt.Sprintf("    %s %s%s -> %s:\n%s", c.def, op.Verb(), signature, c.types.output(op.response), methodDoc(op))
}

func (c client) each(operations []operation) string {
	var overloads, mistakes string
	for _, op := range operations {
		if !op.Has(api.TraitPaged) {
			continue
		}

		signature := c.signature(op, fmt.Sprintf("self, verb: Literal[%q], /", op.Name), fieldsOf(op.request))
		record := c.types.output(c.types.resolve(op.response).Properties.Value(op.records).Items)
		doc := docstring("        ", "Yields the records of all pages of "+op.Name+".")
		overloads += fmt.Sprintf("    @overload\n    def each%s -> %sIterator[%s]:\n%s", signature, c.prefix, record, doc)
		mistakes += fmt.Sprintf(eachMistake, op.Name)
	}

	overloads = strings.ReplaceAll(overloads, "def each(", "def each(  # type: ignore") // they overlap with the fallbacks
	return overloads + mistakes + fmt.Sprintf(eachFallback, c.prefix)
}

func (c client) signature(op operation, positional string, keywords []field) string {
	lines := []string{positional + ", *"}
	for _, f := range keywords {
		lines = append(lines, c.parameter(f))
	}

	lines = append(lines, "request_id: str | None = ...")
	if hasCustomFields(op.request) {
		lines = append(lines, "**fields: Any")
	}
	return "(\n        " + strings.Join(lines, ",\n        ") + ",\n    )"
}

func (c client) parameter(f field) string {
	parameter := parameterName(f) + ": " + c.types.input(f.schema)
	if f.required {
		return parameter
	}
	return parameter + " = ..."
}

func parameterName(f field) string {
	if isKeyword(f.name) {
		return f.name + "_"
	}
	return f.name
}

// methodDoc has Google's style, from which editors show the text of the current keyword.
func methodDoc(op operation) string {
	var arguments string
	for _, f := range fieldsOf(op.request) {
		if f.schema.Description != "" {
			arguments += "\n    " + parameterName(f) + ": " + f.schema.Description
		}
	}

	if arguments != "" {
		arguments = "\n\nArgs:" + arguments
	}
	return docstring("        ", op.Doc+arguments)
}
