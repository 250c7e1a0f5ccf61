package unmask

import (
	"strconv"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/internal/confidential"
	"github.com/belfryhq/belfry/projection"
)

// Call encrypts the secrets and the confidential arguments in the data of a job of f, which may be nil. It takes the place of
// Arguments, since a second pass would encrypt the references of the first.
func (e Encrypter) Call(state *projection.State, f *eventlog.FunctionSpec, data jsontext.Value) (jsontext.Value, error) {
	return e.Parts(confidential.Find(state, f, data), data)
}

// Parts is Call for a caller that has found the confidential parts.
func (e Encrypter) Parts(parts confidential.Parts, data jsontext.Value) (jsontext.Value, error) {
	if len(parts) == 0 || !data.IsValid() {
		return e.Arguments(data, nil)
	}
	return e.withParts(parts, "", data)
}

func (e Encrypter) withParts(parts confidential.Parts, at jsontext.Pointer, value jsontext.Value) (jsontext.Value, error) {
	if arguments, isPart := parts[at]; isPart {
		return e.part(arguments, value)
	}
	if !parts.Within(at) {
		return e.Value(value)
	}

	position := 0
	return MapMembers(value, func(name string, member jsontext.Value) (jsontext.Value, error) {
		if value.Kind() == jsontext.KindBeginArray {
			name = strconv.Itoa(position)
			position++
		} else if e.textHasSecret(name) {
			return nil, ErrSecretInName
		}
		return e.withParts(parts, at.AppendToken(name), member)
	})
}

// part encrypts all of a value, unless it is null. Executors mask the strings and numbers of the arguments in it.
func (e Encrypter) part(arguments []confidential.Argument, value jsontext.Value) (jsontext.Value, error) {
	if value.Kind() == jsontext.KindNull {
		return value, nil
	}

	p := e.patchOf(string(value))
	for _, argument := range arguments {
		for _, text := range leavesOf(argument.Value) {
			p.addSecret(argument.Name, text)
		}
	}
	return e.whole(p, value)
}
