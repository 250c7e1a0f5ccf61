package secretkey

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"strconv"

	"github.com/belfryhq/belfry/node/record/confidential"
)

// fileField begins the reference to an attached file. That to a large value has it too.
const fileField = `"belfry_file":`

// ErrConfidentialFile says that a confidential argument refers to a file, which is plain text.
var ErrConfidentialFile = errors.New("a confidential argument has a file")

// Parts encrypts the secrets and the confidential parts in the data of a job. It takes the place of Arguments, since a second
// pass would encrypt the references of the first.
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
		} else if e.nameHasSecret(name) {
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

	// An item keeps only the files whose references Belfry can read.
	if len(arguments) == 0 && bytes.HasPrefix(value, []byte("{"+fileField)) {
		return e.Value(value)
	}
	if bytes.Contains(value, []byte(fileField)) {
		return nil, ErrConfidentialFile
	}

	p := e.patchOf(string(value))
	for _, argument := range arguments {
		for _, text := range leavesOf(argument.Value) {
			p.addSecret(argument.Name, text)
		}
	}
	return e.whole(p, value)
}
