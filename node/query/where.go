package query

import (
	"bytes"
	"encoding/json/jsontext"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
)

func matches(where api.Where, data jsontext.Value) bool {
	if len(where) > 0 {
		data = encrypted.Mask(data)
	}

	for path, want := range where {
		if found, _ := holds(jsontext.NewDecoder(bytes.NewBuffer(data)), "."+path, want); !found { // it fails for a job without data
			return false
		}
	}
	return true
}

// holds reads a value, and reports whether it has the wanted one at a path. Each name of the path follows a dot. A list
// holds what one of its elements holds.
func holds(d *jsontext.Decoder, path, want string) (found bool, _ error) {
	token, err := d.ReadToken()
	switch token.Kind() {
	case jsontext.KindBeginArray:
		for !found && err == nil && d.PeekKind() != jsontext.KindEndArray {
			found, err = holds(d, path, want)
		}
	case jsontext.KindBeginObject:
		for !found && err == nil && d.PeekKind() != jsontext.KindEndObject {
			if token, err = d.ReadToken(); err != nil {
				break
			}
			if rest, ok := strings.CutPrefix(path, "."+token.String()); ok && (rest == "" || rest[0] == '.') {
				found, err = holds(d, rest, want)
			} else {
				err = d.SkipValue()
			}
		}
	default:
		return err == nil && path == "" && (token.String() == want || token.Kind() == jsontext.KindNumber && sameNumber(token.String(), want)), err
	}
	if !found && err == nil {
		_, err = d.ReadToken() // the end of the list or the object
	}
	return found, err
}

// sameNumber finds 5.0 for 5. It leaves whole numbers to their digits, since a float cannot tell long ids apart.
func sameNumber(have, want string) bool {
	if !strings.ContainsAny(have+want, ".eE") || !jsontext.Value(want).IsValid() { // 007 is a text
		return false
	}
	a, _ := strconv.ParseFloat(have, 64) // it is a JSON number
	b, err := strconv.ParseFloat(want, 64)
	return err == nil && a == b
}
