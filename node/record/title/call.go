package title

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/record/signature"
)

// djangoPrefix begins the keys that valstorm/django/_arguments.py makes up, such as _django_0 for one of *args.
const djangoPrefix = "_django_"

// call is what the data of a job tells about the call of its function.
type call struct {
	arguments []argument // the positional ones first
	// positionals counts the first arguments that the sender has passed by position, and has named after its own code.
	positionals int
	taskID      string // of a Celery message
	shadow      string // the name that the sender wants to see in place of that of the task

	// If the body is encoded, only the sender's description of the arguments is known. The sender may have hidden them on
	// purpose, so the body is never decoded.
	isEncoded            bool
	argsRepr, kwargsRepr string
}

type argument struct {
	name  string // "" if the sender did not know it
	value raw
}

// readCall reads the data of any job. valstorm/celery/_message.py describes the envelope.
func readCall(data raw) call {
	var c call
	var envelope raw

	for name, value := range data.members() {
		switch name {
		case signature.Envelope:
			envelope = value
		case signature.DjangoArgs:
			c.positionals = len(positional(value))
		default:
			c.arguments = append(c.arguments, argument{name: withoutDjangoPrefix(name), value: value})
		}
	}

	c.readEnvelope(envelope)
	return c
}

func withoutDjangoPrefix(key string) string {
	name, isMadeUp := strings.CutPrefix(key, djangoPrefix)
	if isMadeUp && strings.Trim(name, "0123456789") == "" {
		return ""
	}
	return name
}

func (c *call) readEnvelope(envelope raw) {
	var args, kwargs, headers raw

	for name, value := range envelope.members() {
		switch name {
		case "id":
			c.taskID = value.text()
		case "positional":
			c.positionals = len(positional(value))
		case "args":
			args = value
		case "kwargs":
			kwargs = value
		case "headers":
			headers = value
		case "body":
			c.isEncoded = true
		}
	}

	c.shadow = headers.field("shadow").text()
	if c.isEncoded {
		c.argsRepr = headers.field("argsrepr").text()
		c.kwargsRepr = headers.field("kwargsrepr").text()
	}

	c.arguments = slices.Insert(c.arguments, min(c.positionals, len(c.arguments)), positional(args)...)
	c.arguments = append(c.arguments, named(kwargs)...)
}

// positional reads a list of arguments. One value stands for a list that is in a file.
func positional(list raw) (all []argument) {
	if list.field(largeField) != nil {
		return []argument{{value: list}}
	}

	for _, value := range list.members() {
		all = append(all, argument{value: value})
	}
	return all
}

// named reads an object of arguments. One value stands for an object that is in a file.
func named(object raw) (all []argument) {
	if object.field(largeField) != nil {
		return []argument{{name: "kwargs", value: object}}
	}

	for name, value := range object.members() {
		all = append(all, argument{name: name, value: value})
	}
	return all
}
